// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"errors"
	"sort"
	"time"
)

const (
	idsPerGeneration = 1000
	// After so long the client is told busy, and the change goes on.
	changePatience = 400 * time.Millisecond
)

// Reconfigurable is a Raft whose members can change (SPEC.md, section 8). Without it, a server
// lists no members and refuses changes. Both methods may block.
type Reconfigurable interface {
	Members() Members
	// Change is called on a leader, again and again, until it reports that the result is committed.
	Change(Change) (isCommitted bool, err error)
}

// NodeOf is the place in Options.Nodes of the member with this id.
func NodeOf(id uint64) int { return int(id % idsPerGeneration) }

// IDs is a set of members.
type IDs map[uint64]bool

// Members is a node's list.
type Members struct {
	Voters, Learners IDs
	Outgoing         IDs // the earlier voters, during a joint change
	IsUncommitted    bool
}

// Action says what a Change does.
type Action uint64

const (
	AddLearner Action = iota + 1
	AddVoter
	Remove
	SetVoters
)

// Change has one id, unless its action is SetVoters.
type Change struct {
	Action Action
	IDs    []uint64
}

// All lists the members by rising id.
func (m Members) All() (all []uint64) {
	seen := IDs{}
	for _, set := range []IDs{m.Voters, m.Outgoing, m.Learners} {
		for id := range set {
			if !seen[id] {
				seen[id], all = true, append(all, id)
			}
		}
	}
	sort.Slice(all, func(i, j int) bool { return all[i] < all[j] })
	return all
}

// VoterAt finds the id of a node that votes.
func (m Members) VoterAt(node int) (uint64, error) {
	for id := range m.Voters {
		if NodeOf(id) == node {
			return id, nil
		}
	}
	return 0, errors.New("that node is no voter")
}

// After is the result of a change.
func (m Members) After(change Change) Members {
	after := Members{Voters: IDs{}, Learners: IDs{}}
	for _, id := range m.All() {
		if m.Voters[id] && change.Action != SetVoters {
			after.Voters[id] = true
		} else {
			after.Learners[id] = true
		}
	}
	for _, id := range change.IDs {
		delete(after.Learners, id)
		switch {
		case change.Action == Remove:
			delete(after.Voters, id)
		case change.Action != AddLearner:
			after.Voters[id] = true
		case !after.Voters[id]:
			after.Learners[id] = true
		}
	}
	return after
}

// Has reports whether the result of a change is committed already.
func (m Members) Has(change Change) bool {
	return string(appendMembers(nil, 0, m)) == string(appendMembers(nil, 0, m.After(change)))
}

func bit(isSet bool) uint64 {
	if isSet {
		return 1
	}
	return 0
}

func appendMembers(out []byte, id uint64, m Members) []byte {
	all := m.All()
	out = appendHeader(out, kindMembers, id, statusOK, 8+16*len(all))
	out = little.AppendUint64(out, bit(m.IsUncommitted))
	for _, member := range all {
		out = little.AppendUint64(little.AppendUint64(out, member), bit(m.Voters[member])+2*bit(m.Outgoing[member]))
	}
	return out
}

func parseChange(body []byte, nodeCount int) (Change, error) {
	change := Change{Action: Action(little.Uint64(body))}
	if change.Action < AddLearner || change.Action > SetVoters || (change.Action != SetVoters && len(body) != 16) {
		return change, errors.New("no such action with this number of ids")
	}
	for body = body[8:]; len(body) > 0; body = body[8:] {
		id := little.Uint64(body)
		if NodeOf(id) >= nodeCount {
			return change, errors.New("an id names no node")
		}
		change.IDs = append(change.IDs, id)
	}
	return change, nil
}

// serveMembers answers either request of section 8.
func (s *Server) serveMembers(c *client, frame request, status *NodeStatus) {
	raft, ok := s.raft.(Reconfigurable)
	if !ok && frame.kind == kindMembers {
		c.reply(appendMembers(c.output, frame.id, Members{}))
	} else if !ok {
		c.reply(appendError(c.output, frame.kind, frame.id, "this server's membership is fixed"))
	} else if frame.kind == kindMembers {
		s.replyLater(c, func() []byte { return appendMembers(nil, frame.id, raft.Members()) })
	} else if change, err := parseChange(frame.body, s.nodeCount); err != nil {
		c.reply(appendError(c.output, frame.kind, frame.id, err.Error()))
	} else if status.Role != Leader {
		c.reply(appendNotLeader(c.output, frame.kind, frame.id, s.hint(status)))
	} else {
		s.replyLater(c, func() []byte { return awaitChange(raft, change, frame.id) })
	}
}

// replyLater makes a reply without the server's lock.
func (s *Server) replyLater(c *client, makeReply func() []byte) {
	c.pending++
	go func() {
		reply := makeReply()
		s.mutex.Lock()
		defer s.mutex.Unlock()
		c.pending--
		c.reply(append(c.output, reply...))
		c.changed.Broadcast()
	}()
}

func awaitChange(raft Reconfigurable, change Change, id uint64) []byte {
	busy := appendHeader(nil, kindChangeMembers, id, statusBusy, 0)
	ended := make(chan []byte, 1)
	go func() {
		if isCommitted, err := raft.Change(change); err != nil {
			ended <- appendError(nil, kindChangeMembers, id, err.Error())
		} else if isCommitted {
			ended <- appendHeader(nil, kindChangeMembers, id, statusOK, 0)
		} else {
			ended <- busy
		}
	}()
	select {
	case reply := <-ended:
		return reply
	case <-time.After(changePatience):
		return busy
	}
}
