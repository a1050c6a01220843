// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"testing"
	"time"
)

// shardedRaft starts groups that this node leads, except for group 3.
type shardedRaft struct {
	*fakeRaft
	started chan *Server
}

func (r shardedRaft) StartGroup(group int, _ bool, server *Server) (Raft, error) {
	raft := &fakeRaft{status: NodeStatus{Role: Leader}, proposed: make(chan []byte, 16)}
	if group == 3 {
		raft.status = NodeStatus{Role: Candidate, Leader: NoNode}
	}
	r.started <- server
	return raft, nil
}

func counts(count, active uint32) []byte { return word(uint64(count) | uint64(active)<<32) }

func (s *session) await(kind kind, isDone func(body []byte) bool) {
	for ; ; time.Sleep(time.Millisecond) {
		if s.send(kind, nil); isDone(s.expect(kind, statusOK)) {
			return
		}
	}
}

func TestAServerWithOneGroupRefusesMore(t *testing.T) {
	s := connect(t, leader(), ReadIndex)
	s.send(kindStartGroups, counts(2, 1))
	s.expect(kindStartGroups, statusError)
}

func TestWritesGoToTheGroupOfTheirNumberAndTheCountsSurviveARestart(t *testing.T) {
	s := connect(t, leader(), ReadIndex)
	sharded, options := shardedRaft{s.raft, make(chan *Server, 4)}, Options{Dir: t.TempDir()}
	s.server.mutex.Lock()
	s.server.raft, s.server.options = sharded, options
	s.server.mutex.Unlock()
	s.send(kindStartGroups, counts(4, 2))
	s.expect(kindStartGroups, statusOK)
	s.await(kindGroups, func(body []byte) bool { return bytes.Equal(body, append(word(2), 0, 0, 0, noLeaderByte)) })
	s.await(kindStatus, func(body []byte) bool { return Role(body[4]) == Leader })

	second := <-sharded.started
	s.send(kindAppend, append(word(streamTag<<32), word(7)...))
	second.Apply([]Entry{{Index: 9, Data: <-second.raft.(*fakeRaft).proposed}})
	s.expect(kindAppend, statusOK)
	s.send(kindGroupWrites, append(append(word(streamTag<<32), word(0)...), word(1)...))
	if first := little.Uint64(s.expect(kindGroupWrites, statusOK)[32:]); first != 1<<61+3 {
		t.Errorf("write 7 is listed as %#x", first)
	}
	s.send(kindStatus, nil)
	if operations := little.Uint64(s.expect(kindStatus, statusOK)[40:]); operations != 1 {
		t.Errorf("the status has %d operations", operations)
	}
	s.send(kindStartGroups, counts(4, 3))
	s.expect(kindStartGroups, statusError)

	restarted := NewServer(0, 3, 0, 1)
	if err := restarted.readGroupCounts(options); err != nil || restarted.wantedGroups != 4 || restarted.activeGroups != 2 {
		t.Errorf("%d groups, %d active, error %v", restarted.wantedGroups, restarted.activeGroups, err)
	}
}
