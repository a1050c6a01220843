// SPDX-License-Identifier: Apache-2.0

// raftperf-etcd-raft-server is the Raft library of etcd behind the wire protocol, with etcd's own
// log, snapshots and connections between nodes.
package main

import (
	"bytes"
	"flag"
	"log"
	"math"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	stats "go.etcd.io/etcd/server/v3/etcdserver/api/v2stats"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"raftperf/wire"
)

var (
	heartbeat         = flag.Duration("heartbeat", 100*time.Millisecond, "between two heartbeats of the leader")
	preVote           = flag.String("pre-vote", "on", "on or off: a node polls the others before it starts an election")
	checkQuorum       = flag.String("check-quorum", "on", "on or off: a leader that has lost its quorum steps down")
	stepDown          = flag.String("step-down-on-removal", "on", "on or off: a leader that no longer votes steps down")
	inflightMessages  = flag.Int("inflight-messages", 512, "unanswered messages with entries to a follower")
	messageSize       = flag.Uint64("message-size", 1<<20, "bytes of entries in one message to a follower")
	segmentSize       = flag.Int64("segment-size", wal.SegmentSizeBytes, "bytes of a log file")
	snapshotThreshold = flag.Uint64("snapshot-threshold", 100000, "entries between two snapshots")
	snapshotTrailing  = flag.Uint64("snapshot-trailing", 5000, "entries kept for followers that lag")
)

func main() { wire.Run("etcd-raft", start) }

// node owns the library. All that happens to it is a call, made by one goroutine.
type node struct {
	*raft.RawNode
	server *wire.Server
	calls  chan func()
	status atomic.Pointer[raft.BasicStatus]

	members    *raftpb.ConfState // as far as they are applied
	changedAt  uint64            // the index of their last change
	isApplying bool
	addresses  []string
	newest     []uint64 // for each node, the highest id that it is known to have had

	proposed  [][]byte // not yet with the library
	reads     uint64
	reading   []byte     // the last one's name
	confirmed chan error // of the open Confirm, or nil
	readAt    uint64     // what must be applied before that Confirm returns; 0 while unknown

	memory     *raft.MemoryStorage // the log's end, as the library reads it
	log        *wal.WAL
	writes     writeQueue
	snapshots  *snap.Snapshotter
	snapshotAt uint64     // index of the last one
	saving     sync.Mutex // held while one is written beside all else
	peers      *rafthttp.Transport
}

func start(server *wire.Server, options wire.Options) (wire.Raft, error) {
	logger, err := zap.NewProduction()
	if err != nil {
		return nil, err
	}
	n := &node{server: server, calls: make(chan func(), 1024), memory: raft.NewMemoryStorage()}
	id := options.ID + 1
	// A node that joins begins with them too, since the log does. It is not among them.
	n.members = &raftpb.ConfState{}
	for i := range options.Founders {
		n.members.Voters = append(n.members.Voters, uint64(i+1))
	}
	if err := n.openLog(options.Dir, logger); err != nil {
		return nil, err
	}
	// What the library has no default for is as in etcd.
	n.RawNode, err = raft.NewRawNode(&raft.Config{
		ID: id, Storage: storage{n.memory, n}, HeartbeatTick: 1, ElectionTick: int(options.ElectionTimeout / *heartbeat),
		MaxSizePerMsg: *messageSize, MaxInflightMsgs: *inflightMessages,
		CheckQuorum: *checkQuorum == "on", PreVote: *preVote == "on", StepDownOnRemoval: *stepDown == "on",
		// A follower refuses what a client asks for.
		DisableProposalForwarding: true,
		// The library goes on sending, receiving and committing while the log is synced.
		AsyncStorageWrites: true,
		// All that is committed is applied at once, so that reads need not wait for the rest.
		MaxCommittedSizePerReady: math.MaxUint64,
	})
	if err != nil {
		return nil, err
	}
	n.publish()

	listener, err := net.Listen("tcp", options.Nodes[options.Node])
	if err != nil {
		return nil, err
	}
	name := types.ID(id).String()
	n.peers = &rafthttp.Transport{
		Logger: logger, ID: types.ID(id), ClusterID: 1, Raft: n, Snapshotter: n.snapshots,
		ServerStats: stats.NewServerStats(name, name), LeaderStats: stats.NewLeaderStats(logger, name),
		ErrorC: make(chan error, 1),
	}
	if err := n.peers.Start(); err != nil {
		return nil, err
	}
	n.addresses, n.newest = options.Nodes, make([]uint64, len(options.Nodes))
	n.newest[options.Node] = math.MaxUint64
	n.adopt(n.members)
	go http.Serve(listener, n.peers.Handler())
	n.writes.wake = make(chan struct{}, 1)
	go n.writeLog()
	go n.run()
	return n, nil
}

func (n *node) run() {
	ticker := time.NewTicker(*heartbeat)
	for {
		select {
		case <-ticker.C:
			n.Tick()
		case call := <-n.calls:
			call()
			for more := len(n.calls); more > 0; more-- {
				(<-n.calls)()
			}
		}
		n.propose()
		for n.HasReady() {
			if err := n.handle(n.Ready()); err != nil {
				log.Fatal(err) // the node's log is no longer what the others think
			}
		}
		n.publish()
	}
}

// propose makes one message of all that came since the last one.
func (n *node) propose() {
	if len(n.proposed) == 0 {
		return
	}
	entries := make([]*raftpb.Entry, len(n.proposed))
	for i, data := range n.proposed {
		entries[i] = &raftpb.Entry{Data: data}
	}
	if n.Step(&raftpb.Message{Type: raftpb.MsgProp.Enum(), From: new(n.status.Load().ID), Entries: entries}) != nil {
		n.server.Refuse(n.proposed...)
	}
	n.proposed = nil
}

// handle passes each message on: to the goroutine that writes the log, to the state, or to a peer.
func (n *node) handle(ready raft.Ready) error {
	for _, message := range ready.Messages {
		switch message.GetTo() {
		case raft.LocalAppendThread:
			if !raft.IsEmptySnap(message.Snapshot) {
				n.adopt(message.Snapshot.Metadata.ConfState)
			}
			n.writes.push(write{message: message})
		case raft.LocalApplyThread:
			if err := n.apply(message); err != nil {
				return err
			}
		default:
			n.peers.Send([]*raftpb.Message{message})
		}
	}
	for _, read := range ready.ReadStates {
		if bytes.Equal(read.RequestCtx, n.reading) {
			n.readAt = read.Index
		}
	}
	// The library hands a committed entry over only once it is in this node's own log.
	if n.readAt != 0 && n.readAt <= n.BasicStatus().Applied {
		n.confirm(nil)
	}
	return nil
}

// apply replies to committed writes, and tells the library so.
func (n *node) apply(message *raftpb.Message) error {
	entries := make([]wire.Entry, len(message.Entries))
	for i, entry := range message.Entries {
		entries[i].Index = entry.GetIndex()
		if entry.GetType() == raftpb.EntryNormal {
			entries[i].Data = entry.Data
		}
	}
	n.server.Apply(entries)
	if err := n.applyChanges(message.Entries); err != nil {
		return err
	}
	for _, response := range message.Responses {
		if err := n.Step(response); err != nil {
			return err
		}
	}
	return n.snapshotIfDue(message.Entries)
}

// snapshotIfDue saves a snapshot after the queued writes, since a restart ignores a snapshot
// beyond the saved commit index.
func (n *node) snapshotIfDue(committed []*raftpb.Entry) error {
	if len(committed) == 0 {
		return nil
	}
	last := committed[len(committed)-1].GetIndex()
	if last-n.snapshotAt < *snapshotThreshold || !n.saving.TryLock() {
		return nil
	}
	n.snapshotAt = last
	snapshot, err := n.memory.CreateSnapshot(last, n.members, n.server.Snapshot())
	if err != nil {
		return err
	}
	n.writes.push(write{then: func() {
		defer n.saving.Unlock()
		if err := n.save(snapshot); err != nil {
			log.Fatal(err)
		}
		if err := n.log.ReleaseLockTo(last); err != nil {
			log.Fatal(err)
		}
		if last > *snapshotTrailing {
			_ = n.memory.Compact(last - *snapshotTrailing) // fails where so much is gone already
		}
	}})
	return nil
}

// publish tells other goroutines how things are, and clients that this node no longer leads.
func (n *node) publish() {
	now := n.BasicStatus()
	before := n.status.Swap(&now)
	if before != nil && before.RaftState == raft.StateLeader &&
		(now.RaftState != raft.StateLeader || now.GetTerm() != before.GetTerm()) {
		n.server.AbandonAll()
		n.confirm(wire.ErrNotLeader)
	}
}

func (n *node) confirm(err error) {
	if n.confirmed != nil {
		n.confirmed <- err
		n.confirmed, n.readAt = nil, 0
	}
}

// What the server asks for.

func (n *node) Status() wire.NodeStatus {
	status := n.status.Load()
	role := wire.Role(status.RaftState) // the library counts them as the protocol does, but for one
	if status.RaftState == raft.StatePreCandidate {
		role = wire.Candidate
	}
	return wire.NodeStatus{Role: role, Leader: nodeOf(status.Lead), Term: status.GetTerm(), CommitIndex: status.GetCommit()}
}

func (n *node) Propose(entries [][]byte) {
	n.calls <- func() { n.proposed = append(n.proposed, entries...) }
}

func (n *node) Confirm() error {
	done := make(chan error, 1)
	n.calls <- func() {
		n.confirmed = done
		if n.BasicStatus().RaftState != raft.StateLeader {
			n.confirm(wire.ErrNotLeader)
			return
		}
		n.reads++
		n.reading = strconv.AppendUint(nil, n.reads, 10)
		n.ReadIndex(n.reading)
	}
	return <-done
}

func (n *node) TransferLeader(to int) error {
	member, err := n.Members().VoterAt(to)
	if err == nil {
		n.calls <- func() { n.RawNode.TransferLeader(member + 1) }
	}
	return err
}
