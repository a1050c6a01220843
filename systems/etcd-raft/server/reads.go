// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/rand"
	"time"

	"go.etcd.io/raft/v3"

	"raftperf/wire"
)

// pendingRead is the open call of Confirm.
type pendingRead struct {
	name     []byte    // random, because the leader may still answer a request from before a restart
	index    uint64    // what must be applied before Confirm returns; 0 while unknown
	deadline time.Time // when a follower gives up, unless it has committed that index
	done     chan error
}

// ConfirmsOnFollowers is true because the library forwards a follower's ReadIndex to the leader.
func (n *node) ConfirmsOnFollowers() bool { return true }

func (n *node) Confirm() error {
	read := &pendingRead{name: make([]byte, 8), deadline: time.Now().Add(n.electionTimeout), done: make(chan error, 1)}
	rand.Read(read.name)
	n.calls <- func() {
		n.read = read
		if n.BasicStatus().Lead == raft.None {
			n.endRead(wire.ErrNotLeader)
			return
		}
		n.ReadIndex(read.name)
	}
	return <-read.done
}

func (n *node) noteReadStates(states []raft.ReadState) {
	for _, state := range states {
		if n.read != nil && bytes.Equal(state.RequestCtx, n.read.name) {
			n.read.index = state.Index
		}
	}
}

// checkRead ends the pending read if it can be answered, or if a follower has waited too long. The
// library neither repeats a forwarded request nor reports its loss.
func (n *node) checkRead(status *raft.BasicStatus) {
	read := n.read
	if read == nil {
		return
	}
	isCommitted := read.index != 0 && read.index <= status.GetCommit()
	if isCommitted && read.index <= n.appliedIndex {
		n.endRead(nil)
	} else if !isCommitted && status.RaftState != raft.StateLeader && time.Now().After(read.deadline) {
		n.endRead(wire.ErrNotLeader)
	}
}

func (n *node) endRead(err error) {
	if n.read != nil {
		n.read.done <- err
		n.read = nil
	}
}
