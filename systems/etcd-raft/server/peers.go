// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// What the connections to the other nodes tell. The library ignores what it does not expect.

func (n *node) Process(_ context.Context, message *raftpb.Message) error {
	if message.GetTo() != n.status.Load().ID { // It is for an earlier member at this address.
		return nil
	}
	n.calls <- func() {
		n.meet(message.GetFrom())
		_ = n.Step(message)
	}
	return nil
}

func (n *node) IsIDRemoved(uint64) bool { return false }

// These two are also called while a message is sent, by the goroutine that makes the calls.

func (n *node) ReportUnreachable(id uint64) {
	go func() { n.calls <- func() { n.RawNode.ReportUnreachable(id) } }()
}

func (n *node) ReportSnapshot(id uint64, status raft.SnapshotStatus) {
	go func() { n.calls <- func() { n.RawNode.ReportSnapshot(id, status) } }()
}
