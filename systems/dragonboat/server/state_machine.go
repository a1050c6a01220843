// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"io"

	"github.com/lni/dragonboat/v3/statemachine"

	"raftperf/wire"
)

// stateMachine is of the library's concurrent kind, which gets entries in batches and goes on
// while a snapshot is written.
type stateMachine struct {
	node  *node
	batch []wire.Entry
}

func (m *stateMachine) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	m.batch = m.batch[:0]
	for _, entry := range entries {
		m.batch = append(m.batch, wire.Entry{Index: entry.Index, Data: entry.Cmd})
	}
	m.node.committed.Store(entries[len(entries)-1].Index)
	m.node.server.Apply(m.batch)
	return entries, nil
}

func (m *stateMachine) Lookup(any) (any, error) {
	return nil, errors.New("the server reads its state itself, after ReadIndex")
}

func (m *stateMachine) PrepareSnapshot() (any, error) { return m.node.server.BeginSnapshot(), nil }

func (m *stateMachine) SaveSnapshot(
	snapshot any, to io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{},
) error {
	return snapshot.(*wire.View).Save(to)
}

func (m *stateMachine) RecoverFromSnapshot(from io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	err := m.node.server.RestoreFrom(from)
	m.node.committed.Store(m.node.server.AppliedIndex())
	return err
}

func (m *stateMachine) Close() error { return nil }
