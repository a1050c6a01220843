// SPDX-License-Identifier: Apache-2.0

package main

import (
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/raftio"
)

// term is the time in which neither the Raft term nor its known leader changes.
type term struct {
	number, leader uint64
	isSettled      atomic.Bool   // this node leads, and has applied all entries of earlier terms
	over           chan struct{} // closed when its requests are given up
}

func newTerm(number, leader uint64) *term {
	return &term{number: number, leader: leader, over: make(chan struct{})}
}

// changeTerm is called by one goroutine of the library. A request that a new leader overwrites
// gets no result before its timeout, so those of the last term are given up. That waits for a
// heartbeat, because entries that were committed just before may still be on their way to Apply.
func (n *node) changeTerm(info raftio.LeaderInfo) {
	now := newTerm(info.Term, info.LeaderID)
	last := n.term.Swap(now)
	if !n.isActive {
		return
	}
	time.AfterFunc(*heartbeat, func() { close(last.over) })
	if now.leader == n.id {
		go n.settle(now)
	}
}

// settle commits an empty entry: the library's own is not shown to the state machine.
func (n *node) settle(t *term) {
	for n.term.Load() == t {
		request, err := n.host.Propose(n.session, nil, requestTimeout)
		if err == nil && t.await(request) == completed {
			t.isSettled.Store(true)
			return
		}
		time.Sleep(*heartbeat)
	}
}

type outcome int

const (
	unknown   outcome = iota // it may be committed, now or later
	completed                // and applied on this node
	dropped                  // before it reached any log
)

// await returns the outcome of a request that was made in this term.
func (t *term) await(request *dragonboat.RequestState) outcome {
	var result dragonboat.RequestResult
	select {
	case result = <-request.ResultC():
	default: // A result that is there already counts, even if the term is over.
		select {
		case result = <-request.ResultC():
		case <-t.over:
			return unknown
		}
	}
	request.Release()
	switch {
	case result.Completed():
		return completed
	case result.Dropped(): // by a leader in a transfer, or by a node that knows no leader
		return dropped
	}
	return unknown
}
