// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"slices"
	"time"

	"github.com/lni/dragonboat/v3"

	"raftperf/wire"
)

// proposal has the library's request for each entry.
type proposal struct {
	term     *term
	entries  [][]byte
	requests []*dragonboat.RequestState
}

func (n *node) Propose(entries [][]byte) {
	p := proposal{term: n.term.Load(), requests: make([]*dragonboat.RequestState, 0, len(entries))}
	for _, entry := range entries {
		request, err := n.proposeEntry(p.term, entry)
		if err != nil {
			n.server.Refuse(entries[len(p.requests):]...)
			break
		}
		p.requests = append(p.requests, request)
	}
	p.entries = entries[:len(p.requests)]
	n.proposals <- p
}

// proposeEntry waits while the library's queue of 2,048 entries is full. After an error the library
// does not have the entry. A follower proposes nothing, since the library would forward it.
func (n *node) proposeEntry(t *term, entry []byte) (*dragonboat.RequestState, error) {
	for t.leader == n.id && n.term.Load() == t {
		request, err := n.host.Propose(n.session, entry, requestTimeout)
		if !errors.Is(err, dragonboat.ErrSystemBusy) {
			return request, err
		}
		time.Sleep(200 * time.Microsecond)
	}
	return nil, wire.ErrNotLeader
}

// watchProposals ends the requests that Apply has not answered.
func (n *node) watchProposals() {
	for p := range n.proposals {
		refused, abandoned := p.await()
		if len(refused) > 0 {
			n.server.Refuse(refused...)
		}
		if len(abandoned) > 0 {
			n.server.Abandon(abandoned...)
		}
	}
}

// await takes the last request first, so that one wait is enough.
func (p proposal) await() (refused, abandoned [][]byte) {
	for i, request := range slices.Backward(p.requests) {
		switch p.term.await(request) {
		case dropped:
			refused = append(refused, p.entries[i])
		case unknown:
			abandoned = append(abandoned, p.entries[i])
		case completed:
		}
	}
	return refused, abandoned
}
