// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/raftio"

	"raftperf/wire"
)

func openRequest() *dragonboat.RequestState {
	return &dragonboat.RequestState{CompletedC: make(chan dragonboat.RequestResult, 1)}
}

func expectAbandoned(t *testing.T, in *term, request *dragonboat.RequestState) {
	p := proposal{term: in, entries: [][]byte{{1}}, requests: []*dragonboat.RequestState{request}}
	if refused, abandoned := p.await(); len(refused) != 0 || len(abandoned) != 1 {
		t.Errorf("%d refused and %d abandoned, want 0 and 1", len(refused), len(abandoned))
	}
}

func TestAWriteThatTimedOutIsNotRefused(t *testing.T) {
	var result dragonboat.RequestResult
	if !result.Timeout() {
		t.Fatal("the library's zero result is no longer a timeout")
	}
	request := openRequest()
	request.CompletedC <- result
	expectAbandoned(t, newTerm(2, 1), request)
}

func TestAWriteOfADeposedLeaderIsNotRefused(t *testing.T) {
	n, leading := &node{id: 1, isActive: true}, newTerm(2, 1)
	n.term.Store(leading)
	n.changeTerm(raftio.LeaderInfo{Term: 3, LeaderID: 2})
	expectAbandoned(t, leading, openRequest())
	if _, err := n.proposeEntry(leading, nil); err == nil {
		t.Error("a follower proposed an entry")
	}
}

// raftperf takes a leader's count of writes as final when its applied index is its commit index.
func TestANewLeaderDoesNotClaimToHaveAppliedEverything(t *testing.T) {
	n, leading := &node{id: 1, isActive: true}, newTerm(2, 1)
	n.term.Store(leading)
	n.committed.Store(7)
	if status := n.Status(); status.Role != wire.Leader || status.CommitIndex <= 7 {
		t.Errorf("before its first commit: %+v", status)
	}
	leading.isSettled.Store(true)
	if status := n.Status(); status.CommitIndex != 7 {
		t.Errorf("after its first commit: %+v", status)
	}
}
