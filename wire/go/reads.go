// SPDX-License-Identifier: Apache-2.0

package wire

import "fmt"

// ReadMode is how get and get_value are made linearizable: a value of --read-mode.
type ReadMode string

const (
	// ReadLog passes each read to Raft.Propose, and answers it when it is applied.
	ReadLog ReadMode = "log"
	// ReadIndex calls Raft.Confirm once for all waiting reads. It is the default.
	ReadIndex ReadMode = "read-index"
	// ReadLease also calls Raft.Confirm, which may then trust the leader's lease instead of a quorum.
	ReadLease ReadMode = "lease"
)

// FollowerReader is a Raft whose Confirm may also work on a follower, by asking the leader for its
// commit index and waiting until that is applied locally. Confirm must fail if no answer comes.
type FollowerReader interface {
	ConfirmsOnFollowers() bool
}

type read struct{ ticket, key uint64 }

func parseReadMode(text string, offered []ReadMode) (ReadMode, error) {
	for _, mode := range offered {
		if text == string(mode) {
			return mode, nil
		}
	}
	return "", fmt.Errorf("this server offers only %v", offered)
}

// bypassesLog reports whether requests of this kind wait for Raft.Confirm.
func (s *Server) bypassesLog(kind kind) bool { return kind.isRead() && s.readMode != ReadLog }

// servesAsFollower reports whether this node takes a request although it is not the leader.
func (s *Server) servesAsFollower(kind kind, status *NodeStatus) bool {
	if !s.bypassesLog(kind) || status.Role != Follower || status.Leader == NoNode {
		return false
	}
	raft, ok := s.raft.(FollowerReader)
	return ok && raft.ConfirmsOnFollowers()
}

// confirmReads answers reads, with one call of Raft.Confirm for all that arrived since the last.
func (s *Server) confirmReads() {
	var reads []read
	for {
		s.mutex.Lock()
		for len(s.reads) == 0 {
			s.readsCame.Wait()
		}
		reads, s.reads = s.reads, reads[:0]
		s.mutex.Unlock()
		err := s.raft.Confirm()
		s.mutex.Lock()
		for _, read := range reads {
			if err != nil {
				s.refuse(read.ticket)
			} else {
				s.answerRead(read)
			}
		}
		s.mutex.Unlock()
	}
}

// answerRead replies from the current state. REQUIRES: the server's lock.
func (s *Server) answerRead(r read) {
	request, isOurs := s.take(r.ticket)
	if !isOurs {
		return
	}
	if request.kind == kindGet {
		request.reply(statusOK, s.state.values[r.key])
		return
	}
	c, value := request.from, s.state.store.get(r.key)
	c.reply(appendHeader(c.output, request.kind, request.id, statusOK, len(value)))
	c.addBody(value)
}
