// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// Raft is a library under test. Its methods are called from any goroutine. It ends with the process,
// which its log has to bear anyway.
type Raft interface {
	// Status tells role, leader, term and commit index; the Server knows the rest. It must not
	// wait for Server.Apply.
	Status() NodeStatus
	// Propose puts entries into the log, in their order; it may keep and not change them. It may
	// wait until the library takes them. Each ends in Server.Apply, Refuse, Abandon or
	// AbandonAll.
	Propose(entries [][]byte)
	// Confirm returns nil once a quorum has said after the call that this node leads, and all that
	// was acknowledged before the call has been applied. There is one call at a time. See also
	// ReadMode and FollowerReader.
	Confirm() error
	// TransferLeader starts it at least.
	TransferLeader(to int) error
}

// ErrNotLeader is an error for Raft.Confirm.
var ErrNotLeader = errors.New("this node does not lead")

// Server is the state machine of one group, and what clients see of it.
//
// A log entry is the request's frame with a ticket in place of its correlation id. Tickets are
// counted from a random start, so that a node finds its own clients' entries among the committed ones.
type Server struct {
	*host
	raft      Raft
	overslept time.Duration // only the applying goroutine uses it

	// The host's mutex guards these.
	state        state
	appliedIndex uint64
	reads        []read // not yet with Raft.Confirm
	readsCame    sync.Cond
}

// host is what the groups of a process share. The first group's Server serves the connections.
type host struct {
	node, nodeCount int
	runToken        uint64
	pendingMax      int // requests without an answer above which clients are told busy
	readMode        ReadMode
	delay           applyDelay

	mutex      sync.Mutex // guards all that follows, and the clients' fields
	changed    sync.Cond  // pending, clients
	lastTicket uint64
	pending    map[uint64]pendingRequest
	clients    map[*client]struct{}
	isStopping bool
	groupSet
}

type pendingRequest struct {
	from  *client
	group *Server
	kind  kind
	id    uint64
}

// NewServer returns the first group of a node that serves nobody yet. Only tests need it.
func NewServer(node, nodeCount int, runToken uint64, pendingMax int) *Server {
	var start [8]byte
	if _, err := rand.Read(start[:]); err != nil {
		panic(err)
	}
	h := &host{
		node: node, nodeCount: nodeCount, runToken: runToken, pendingMax: pendingMax,
		lastTicket: little.Uint64(start[:]),
		pending:    map[uint64]pendingRequest{}, clients: map[*client]struct{}{},
	}
	h.changed.L = &h.mutex
	h.groupSet = groupSet{groups: []*Server{h.newGroup()}, wantedGroups: 1, activeGroups: 1}
	return h.groups[0]
}

func (h *host) newGroup() *Server {
	s := &Server{host: h, state: state{values: map[uint64]uint64{}}}
	s.readsCame.L = &h.mutex
	return s
}

// serve answers the clients that listener brings, until it is closed.
func (s *Server) serve(listener net.Listener) {
	go s.confirmReads()
	for {
		connection, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // out of descriptors until somebody closes one
			time.Sleep(10 * time.Millisecond)
			continue
		}
		c := &client{Conn: connection}
		c.changed.L = &s.mutex
		s.mutex.Lock()
		s.clients[c] = struct{}{}
		s.mutex.Unlock()
		go s.serveClient(c)
	}
}

// consume answers or takes up all whole frames of input. It returns how many bytes they have,
// and adds the entries that are to be proposed to batches.
func (s *Server) consume(c *client, input []byte, batches *batches) (used int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for c.unsent() > outputMax && !c.isClosing {
		c.changed.Wait()
	}
	status := s.nodeRole()
	var log []byte // of all entries, which the library keeps and drops at about the same time
	for !c.isClosing {
		frame, size, err := parse(input[used:], !c.isGreeted)
		if err != nil {
			Event("malformed", "connection", c.RemoteAddr().String(), "reason", err.Error())
			c.close()
			break
		}
		if size == 0 {
			return used
		}
		if group := s.handle(c, frame, &status); group != nil {
			if log == nil {
				log = make([]byte, 0, len(input)-used)
			}
			start := len(log)
			log = append(log, input[used:used+size]...)
			little.PutUint64(log[start+8:], s.lastTicket)
			batches.add(group, log[start:len(log):len(log)])
		}
		used += size
	}
	return len(input)
}

// handle answers a request, or returns the group into whose log it goes with the last ticket.
func (s *Server) handle(c *client, frame request, status *NodeStatus) *Server {
	switch frame.kind {
	case kindHello:
		s.greet(c, frame)
	case kindStatus:
		c.reply(appendNodeStatus(c.output, frame.id, s.status()))
	case kindAppliedWrites:
		c.replyWith(frame, s.state.ledger.page(frame.body))
	case kindGroups, kindStartGroups, kindSpreadGroups, kindGroupWrites:
		s.serveGroups(c, frame)
	case kindTransferLeader:
		s.transfer(c, frame, status)
	case kindMembers, kindChangeMembers:
		s.serveMembers(c, frame, status)
	case kindDelayApply:
		c.reply(appendValue(c.output, frame.kind, frame.id, statusOK, s.delay.inject(little.Uint64(frame.body))))
	default:
		if (status.Role != Leader && !s.servesAsFollower(frame.kind, status)) || s.isStopping ||
			len(s.groups) < s.activeGroups {
			c.reply(appendNotLeader(c.output, frame.kind, frame.id, s.hint(status)))
			return nil
		}
		if len(s.pending) >= s.pendingMax {
			c.reply(appendHeader(c.output, frame.kind, frame.id, statusBusy, 0))
			return nil
		}
		s.lastTicket++
		group := s.route(frame)
		s.pending[s.lastTicket] = pendingRequest{c, group, frame.kind, frame.id}
		c.pending++
		if !s.bypassesLog(frame.kind) {
			return group
		}
		group.reads = append(group.reads, read{s.lastTicket, little.Uint64(frame.body)})
		group.readsCame.Signal()
	}
	return nil
}

func (s *Server) greet(c *client, frame request) {
	lowest, version := little.Uint16(frame.body[8:]), little.Uint16(frame.body[10:])
	if version > versionMax {
		version = versionMax
	}
	if version < lowest || version == 0 {
		c.reply(appendError(c.output, frame.kind, frame.id, fmt.Sprint("no common version: this server speaks versions 1 to ", versionMax)))
		c.close()
		return
	}
	c.isGreeted = true
	c.reply(appendHello(c.output, frame.id, version, s.node, s.runToken, bodyMax))
}

func (s *Server) transfer(c *client, frame request, status *NodeStatus) {
	if status.Role != Leader {
		c.reply(appendNotLeader(c.output, frame.kind, frame.id, s.hint(status)))
		return
	}
	to := int(int32(little.Uint32(frame.body)))
	if to < 0 || to >= s.nodeCount {
		text := fmt.Sprintf("node %d is not one of 0 to %d", to, s.nodeCount-1)
		c.reply(appendError(c.output, frame.kind, frame.id, text))
		return
	}
	c.reply(appendHeader(c.output, frame.kind, frame.id, statusOK, 0))
	if to == s.node {
		return
	}
	go transferTo(s.raft, to)
}

// hint sends nobody back here: a leader that refuses is about to lead no longer.
func (s *Server) hint(status *NodeStatus) int {
	if status.Leader == s.node {
		return NoNode
	}
	return status.Leader
}

// status has the sums over the active groups.
func (s *Server) status() NodeStatus {
	status := s.nodeRole()
	status.Node, status.RunToken = s.node, s.runToken
	for i, group := range s.startedActiveGroups() {
		if i > 0 {
			status.CommitIndex += group.raft.Status().CommitIndex
		}
		status.AppliedIndex += group.appliedIndex
		status.OperationCount += group.state.operationCount
		status.Checksum += group.state.checksum
	}
	return status
}

// take ends a pending request. There is none if another node's client or nobody waits for it.
func (s *Server) take(ticket uint64) (pendingRequest, bool) {
	request, ok := s.pending[ticket]
	if ok {
		delete(s.pending, ticket)
		if len(s.pending) == 0 {
			s.changed.Broadcast()
		}
		if request.from.pending--; request.from.pending == 0 {
			request.from.changed.Broadcast()
		}
	}
	return request, ok
}

// Refuse tells clients that this node does not lead. REQUIRES: the entries are in no log.
func (s *Server) Refuse(entries ...[]byte) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, entry := range entries {
		s.refuse(little.Uint64(entry[8:]))
	}
}

func (s *Server) refuse(ticket uint64) {
	if request, ok := s.take(ticket); ok {
		status := s.groups[0].raft.Status()
		c := request.from
		c.reply(appendNotLeader(c.output, request.kind, request.id, s.hint(&status)))
	}
}

// Abandon closes the connections that wait for these entries, which may or may not be committed:
// the protocol has no reply for an unknown outcome. A read has no effect, so it is refused instead.
func (s *Server) Abandon(entries ...[]byte) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	tickets := make([]uint64, len(entries))
	for i, entry := range entries {
		tickets[i] = little.Uint64(entry[8:])
	}
	s.abandon(tickets)
}

// AbandonAll abandons every open entry of the group: this node lost its leadership, and another one decides
// about them.
func (s *Server) AbandonAll() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var tickets []uint64
	for ticket, request := range s.pending {
		if request.group == s && !s.bypassesLog(request.kind) {
			tickets = append(tickets, ticket)
		}
	}
	s.abandon(tickets)
}

func (s *Server) abandon(tickets []uint64) {
	count := 0
	for _, ticket := range tickets {
		if s.pending[ticket].kind.isRead() {
			s.refuse(ticket)
		} else if request, ok := s.take(ticket); ok {
			request.from.close()
			count++
		}
	}
	if count > 0 {
		Event("abandoned", "requests", count)
	}
}

// AppliedIndex is that of the last entry or snapshot. Raft.Status must not call it.
func (s *Server) AppliedIndex() uint64 {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.appliedIndex
}

// drain refuses new requests and answers the open ones, for as long as timeout.
func (s *Server) drain(timeout time.Duration) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isStopping = true
	s.wait(timeout, func() bool { return len(s.pending) == 0 })
	if len(s.pending) > 0 {
		Event("drain_timeout", "unanswered", len(s.pending))
	}
}

func (s *Server) closeClients() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for c := range s.clients {
		c.close()
	}
	s.wait(2*lingerTime, func() bool { return len(s.clients) == 0 })
}

// wait holds the lock when it returns. REQUIRES: what changes isDone broadcasts s.changed.
func (s *Server) wait(timeout time.Duration, isDone func() bool) {
	isLate := false
	timer := time.AfterFunc(timeout, func() {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		isLate = true
		s.changed.Broadcast()
	})
	defer timer.Stop()
	for !isDone() && !isLate {
		s.changed.Wait()
	}
}

func (r pendingRequest) reply(status replyStatus, value uint64) {
	r.from.reply(appendValue(r.from.output, r.kind, r.id, status, value))
}
