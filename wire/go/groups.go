// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"
)

const (
	groupsMax    = 1000000
	noLeaderByte = 255
	gatherPoll   = 20 * time.Millisecond
	gatherRetry  = 500 * time.Millisecond
)

// Sharded is the Raft of group 0 in a process that can run more groups: SPEC.md, section 12.
type Sharded interface {
	// StartGroup is called for one group at a time, from 1 on. An idle group gets no proposal and
	// no read, so it should allocate nothing for them.
	StartGroup(group int, isActive bool, server *Server) (Raft, error)
}

// Quiescent is a Sharded whose idle groups stop their heartbeats after a while.
type Quiescent interface {
	// AwaitsQuiescence reports whether some idle group has not done so yet.
	AwaitsQuiescence() bool
}

// groupSet is the part of a host that knows its groups.
type groupSet struct {
	groups       []*Server // those that have started; it only grows
	wantedGroups int
	activeGroups int
	isCountGiven bool // start_groups has fixed activeGroups
	leadsActive  bool // this node led all active groups at the last poll

	options   Options
	starting  sync.Mutex // held while groups are started, without the host's mutex
	gathering sync.Once
}

func (g *groupSet) startedActiveGroups() []*Server {
	if len(g.groups) < g.activeGroups {
		return g.groups
	}
	return g.groups[:g.activeGroups]
}

// nodeRole is the status of group 0, whose leader is a candidate until it leads all active groups.
func (s *Server) nodeRole() NodeStatus {
	status := s.raft.Status()
	if status.Role == Leader && s.activeGroups > 1 && !s.leadsActive {
		status.Role, status.Leader = Candidate, NoNode
	}
	return status
}

// route returns the group of a read or write. REQUIRES: all active groups have started.
func (s *Server) route(frame request) *Server {
	if s.activeGroups == 1 {
		return s
	}
	key := s.lastTicket
	if frame.kind != kindAppend {
		key = little.Uint64(frame.body)
	} else if _, number, ok := identityOf(frame.body); ok {
		key = number
	}
	return s.groups[key%uint64(s.activeGroups)]
}

// batches are the entries of one read from a connection, by group.
type batches struct {
	groups  []*Server
	entries [][][]byte
	place   map[*Server]int // of each group in both lists; unused while there is only one
}

func (b *batches) add(group *Server, entry []byte) {
	at := 0
	if len(b.groups) == 0 {
		b.groups, b.entries = append(b.groups, group), append(b.entries, nil)
	} else if group != b.groups[0] {
		if at = b.place[group]; at == 0 {
			if b.place == nil {
				b.place = map[*Server]int{}
			}
			at, b.place[group] = len(b.groups), len(b.groups)
			b.groups, b.entries = append(b.groups, group), append(b.entries, nil)
		}
	}
	b.entries[at] = append(b.entries[at], entry)
}

func (b *batches) propose() {
	for at, group := range b.groups {
		group.raft.Propose(b.entries[at])
		b.entries[at] = nil
		delete(b.place, group)
	}
	b.groups, b.entries = b.groups[:0], b.entries[:0]
}

// serveGroups answers the requests of version 5. REQUIRES: the host's mutex.
func (s *Server) serveGroups(c *client, frame request) {
	var body []byte
	var err error
	switch frame.kind {
	case kindGroups:
		body = s.listLeaders()
	case kindStartGroups:
		err = s.wantGroups(int(little.Uint32(frame.body)), int(little.Uint32(frame.body[4:])))
	case kindSpreadGroups:
		go spreadLeaders(s.groups, s.activeGroups)
	default:
		if active, group := s.startedActiveGroups(), little.Uint64(frame.body[16:]); group < uint64(len(active)) {
			body = active[group].state.ledger.page(frame.body)
		} else {
			err = fmt.Errorf("group %d is not active here", group)
		}
	}
	if err != nil {
		c.reply(appendError(c.output, frame.kind, frame.id, err.Error()))
		return
	}
	c.replyWith(frame, body)
}

func (s *Server) listLeaders() []byte {
	var flags uint32
	if raft, ok := s.raft.(Quiescent); ok && raft.AwaitsQuiescence() {
		flags = 1
	}
	body := little.AppendUint32(make([]byte, 0, 8+len(s.groups)), uint32(s.activeGroups))
	body = little.AppendUint32(body, flags)
	for _, group := range s.groups {
		status := group.raft.Status()
		if status.Leader == NoNode || (status.Leader == s.node) != (status.Role == Leader) {
			status.Leader = noLeaderByte
		}
		body = append(body, byte(status.Leader))
	}
	return body
}

func (s *Server) wantGroups(count, active int) error {
	if _, ok := s.raft.(Sharded); !ok {
		return errors.New("this server has only one group")
	}
	if count < s.wantedGroups || count > groupsMax || active < 1 || active > groupsMax {
		return fmt.Errorf("the count must be from %d to %d, and active from 1 to %[2]d", s.wantedGroups, groupsMax)
	}
	if s.isCountGiven && active != s.activeGroups {
		return fmt.Errorf("active is %d, and cannot change", s.activeGroups)
	}
	s.wantedGroups, s.activeGroups, s.isCountGiven = count, active, true
	go s.startWantedGroups()
	return nil
}

func (g *groupSet) countsFile() string { return filepath.Join(g.options.Dir, "groups") }

// readGroupCounts must precede the start of group 0, whose ledger depends on the active groups.
func (g *groupSet) readGroupCounts(options Options) error {
	g.options = options
	text, err := os.ReadFile(g.countsFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		_, err = fmt.Sscan(string(text), &g.wantedGroups, &g.activeGroups)
	}
	g.isCountGiven = true
	return err
}

// startWantedGroups ends the process if it fails, since the node would only seem to work.
func (s *Server) startWantedGroups() {
	s.starting.Lock()
	defer s.starting.Unlock()
	s.mutex.Lock()
	started, wanted, active := len(s.groups), s.wantedGroups, s.activeGroups
	s.mutex.Unlock()
	if started == wanted && active == 1 {
		return
	}
	if err := writeDurably(s.countsFile(), fmt.Sprintln(wanted, active)); err != nil {
		fail(1, err)
	}
	if active > 1 {
		s.gathering.Do(func() { go s.gatherLeaders(active) })
	}
	for index := started; index < wanted; index++ {
		group := s.newGroup()
		raft, err := s.raft.(Sharded).StartGroup(index, index < active, group)
		if err != nil {
			fail(1, fmt.Errorf("cannot start group %d: %w", index, err))
		}
		group.raft = raft
		if index < active {
			go group.confirmReads()
		}
		s.mutex.Lock()
		s.groups = append(s.groups, group)
		s.mutex.Unlock()
	}
}

func writeDurably(path, text string) error {
	partial := path + ".partial"
	if err := os.WriteFile(partial, []byte(text), 0o644); err != nil {
		return err
	}
	if err := syncPath(partial); err != nil {
		return err
	}
	if err := os.Rename(partial, path); err != nil {
		return err
	}
	return syncPath(filepath.Dir(path))
}

func syncPath(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return file.Sync()
}

func spreadLeaders(groups []*Server, active int) {
	for index := active; index < len(groups); index++ {
		group := groups[index]
		if to := index % group.nodeCount; to != group.node && group.raft.Status().Role == Leader {
			go group.raft.TransferLeader(to) // The client asks again if the leaders are not spread.
		}
	}
}

// gatherLeaders keeps transferring the active groups that this node leads to the leader of group 0.
func (s *Server) gatherLeaders(active int) {
	asked := make([]time.Time, active)
	for now := range time.Tick(gatherPoll) {
		s.mutex.Lock()
		groups := s.startedActiveGroups()
		s.mutex.Unlock()
		to, led := s.raft.Status().Leader, 0
		var due []*Server
		for index, group := range groups {
			if group.raft.Status().Role != Leader {
				continue
			}
			if led++; index > 0 && to != NoNode && to != s.node && now.Sub(asked[index]) >= gatherRetry {
				due, asked[index] = append(due, group), now
			}
		}
		s.mutex.Lock()
		s.leadsActive = led == active
		s.mutex.Unlock()
		// A transfer to a leader that has just died would block the group for an election timeout.
		if len(due) > 0 && listens(s.options.Nodes[to]) {
			for _, group := range due {
				go group.raft.TransferLeader(to)
			}
		}
	}
}
