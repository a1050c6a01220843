// SPDX-License-Identifier: Apache-2.0

package main

import (
	"log"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// write is a request of the library to write the log, or else work that must follow earlier ones.
type write struct {
	message *raftpb.Message
	then    func()
}

// writeLog writes all that has arrived during the previous sync with one sync.
func (n *node) writeLog() {
	for range n.writes.wake {
		responses, err := n.store(n.writes.takeAll())
		if err != nil {
			log.Fatal(err) // the node's log is no longer what the others think
		}
		var own []*raftpb.Message
		for _, response := range responses {
			if response.GetTo() == n.status.Load().ID {
				own = append(own, response)
			} else {
				n.peers.Send([]*raftpb.Message{response})
			}
		}
		if len(own) > 0 {
			n.calls <- func() {
				for _, response := range own {
					_ = n.Step(response)
				}
			}
		}
	}
}

// store returns the messages that had to wait for these writes.
func (n *node) store(writes []write) (responses []*raftpb.Message, err error) {
	for len(writes) > 0 {
		if then := writes[0].then; then != nil {
			go then()
			writes = writes[1:]
			continue
		}
		// A snapshot replaces what precedes it, so it can only begin a batch.
		end := 1
		for end < len(writes) && writes[end].then == nil && raft.IsEmptySnap(writes[end].message.Snapshot) {
			end++
		}
		if err := n.storeBatch(writes[:end]); err != nil {
			return nil, err
		}
		for _, each := range writes[:end] {
			responses = append(responses, each.message.Responses...)
		}
		writes = writes[end:]
	}
	return responses, nil
}

func (n *node) storeBatch(writes []write) error {
	batch := raft.Ready{Snapshot: writes[0].message.Snapshot}
	for _, each := range writes {
		batch.Entries = append(batch.Entries, each.message.Entries...)
		state := &raftpb.HardState{Term: each.message.Term, Vote: each.message.Vote, Commit: each.message.Commit}
		if !raft.IsEmptyHardState(state) {
			batch.HardState = state
		}
	}
	if err := n.persist(batch); err != nil {
		return err
	}
	for _, each := range writes { // One by one, since a later write may replace entries of an earlier one.
		if err := n.memory.Append(each.message.Entries); err != nil {
			return err
		}
	}
	return nil
}
