// SPDX-License-Identifier: Apache-2.0

package main

import (
	"log"

	"go.etcd.io/raft/v3/raftpb"

	"raftperf/wire"
)

// applier is the goroutine that changes the state, so that a slow state machine stops neither ticks
// nor replication. Only its tasks use the fields other than the queue.
type applier struct {
	tasks       *queue[func() error]
	index, term uint64            // the last entry that the state contains
	members     *raftpb.ConfState // the membership at that entry
	snapshotAt  uint64            // the index of the last snapshot
}

func (a *applier) run() {
	for range a.tasks.wake {
		if err := a.runQueued(); err != nil {
			log.Fatal(err)
		}
	}
}

func (a *applier) runQueued() error {
	for _, task := range a.tasks.takeAll() {
		if err := task(); err != nil {
			return err
		}
	}
	return nil
}

func (a *applier) position() *raftpb.SnapshotMetadata {
	return &raftpb.SnapshotMetadata{ConfState: a.members, Index: new(a.index), Term: new(a.term)}
}

// handOverCommitted queues committed entries for the applier. Their membership changes take effect
// at once, because a queued change could otherwise follow a newer snapshot from the leader.
func (n *node) handOverCommitted(message *raftpb.Message) error {
	if err := n.applyChanges(message.Entries); err != nil {
		return err
	}
	members := n.members
	n.applier.tasks.push(func() error {
		n.apply(message, members)
		return nil
	})
	return nil
}

// apply replies to committed requests, and then tells the library. It runs on the applier.
func (n *node) apply(message *raftpb.Message, members *raftpb.ConfState) {
	entries := make([]wire.Entry, len(message.Entries))
	for i, entry := range message.Entries {
		entries[i].Index = entry.GetIndex()
		if entry.GetType() == raftpb.EntryNormal {
			entries[i].Data = entry.Data
		}
	}
	n.server.Apply(entries)
	last := message.Entries[len(entries)-1]
	n.applier.index, n.applier.term, n.applier.members = last.GetIndex(), last.GetTerm(), members
	n.calls <- func() {
		n.appliedIndex = last.GetIndex()
		for _, response := range message.Responses {
			_ = n.Step(response)
		}
	}
	n.snapshotIfDue()
}
