// SPDX-License-Identifier: Apache-2.0

// raftperf-etcd-raft-server is the Raft library of etcd behind the wire protocol, with etcd's own
// log, snapshots and connections between nodes.
package main

import (
	"errors"
	"flag"
	"log"
	"math"
	"net"
	"net/http"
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

func main() { wire.Run("etcd-raft", start, wire.ReadLease) }

// node owns the library. All that happens to it is a call, made by one goroutine.
type node struct {
	*raft.RawNode
	server *wire.Server
	calls  chan func()
	status atomic.Pointer[raft.BasicStatus]

	members   *raftpb.ConfState // as far as they are committed and in this node's log
	addresses []string
	newest    []uint64 // for each node, the highest id that it is known to have had

	proposed        [][]byte // not yet with the library
	read            *pendingRead
	electionTimeout time.Duration
	applier         applier
	appliedIndex    uint64 // as the applier last reported it; the library counts a snapshot before it is restored

	memory         *raft.MemoryStorage // the log's end, as the library reads it
	log            *wal.WAL
	writes         *queue[write]
	snapshots      *snap.Snapshotter
	isSnapshotting atomic.Bool // while this node writes a snapshot of its own
	saving         sync.Mutex  // held while a snapshot is recorded in the log
	peers          *rafthttp.Transport
}

func newNode(server *wire.Server, options wire.Options) *node {
	n := &node{
		server: server, calls: make(chan func(), 1024), memory: raft.NewMemoryStorage(),
		writes: newQueue[write](), applier: applier{tasks: newQueue[func() error]()},
		electionTimeout: options.ElectionTimeout, members: &raftpb.ConfState{},
	}
	// A node that joins begins with them too, since the log does. It is not among them.
	for i := range options.Founders {
		n.members.Voters = append(n.members.Voters, uint64(i+1))
	}
	return n
}

func start(server *wire.Server, options wire.Options) (wire.Raft, error) {
	logger, err := zap.NewProduction()
	if err != nil {
		return nil, err
	}
	readOnly := raft.ReadOnlySafe
	if options.ReadMode == wire.ReadLease {
		if *checkQuorum != "on" {
			return nil, errors.New("the library's lease depends on CheckQuorum; set check_quorum=on, or another read_mode")
		}
		readOnly = raft.ReadOnlyLeaseBased
	}
	n, id := newNode(server, options), options.ID+1
	if err := n.openLog(options.Dir, logger); err != nil {
		return nil, err
	}
	// What the library has no default for is as in etcd.
	n.RawNode, err = raft.NewRawNode(&raft.Config{
		ID: id, Storage: n.memory, HeartbeatTick: 1, ElectionTick: int(options.ElectionTimeout / *heartbeat),
		MaxSizePerMsg: *messageSize, MaxInflightMsgs: *inflightMessages, ReadOnlyOption: readOnly,
		CheckQuorum: *checkQuorum == "on", PreVote: *preVote == "on", StepDownOnRemoval: *stepDown == "on",
		// A follower refuses what a client asks for.
		DisableProposalForwarding: true,
		// The library goes on sending, receiving and committing while the log is synced.
		AsyncStorageWrites: true,
		// All that is committed goes to the applier at once, without waiting for its last batch.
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
	go n.applier.run()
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

// handle passes each message on: to the goroutine that writes the log, to the applier, or to a peer.
func (n *node) handle(ready raft.Ready) error {
	for _, message := range ready.Messages {
		switch message.GetTo() {
		case raft.LocalAppendThread:
			if !raft.IsEmptySnap(message.Snapshot) {
				n.adopt(message.Snapshot.Metadata.ConfState)
			}
			n.writes.push(write{message: message})
		case raft.LocalApplyThread:
			if err := n.handOverCommitted(message); err != nil {
				return err
			}
		default:
			if message.GetType() == raftpb.MsgSnap {
				n.sendSnapshot(message)
			} else {
				n.peers.Send([]*raftpb.Message{message})
			}
		}
	}
	n.noteReadStates(ready.ReadStates)
	return nil
}

// publish tells other goroutines how things are, and clients that this node no longer leads.
func (n *node) publish() {
	now := n.BasicStatus()
	before := n.status.Swap(&now)
	n.checkRead(&now)
	if before == nil || (now.Lead == before.Lead && now.GetTerm() == before.GetTerm()) {
		return
	}
	n.endRead(wire.ErrNotLeader)
	if before.RaftState == raft.StateLeader {
		n.applier.tasks.push(func() error { // What is committed already is answered first.
			n.server.AbandonAll()
			return nil
		})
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

func (n *node) TransferLeader(to int) error {
	member, err := n.Members().VoterAt(to)
	if err == nil {
		n.calls <- func() { n.RawNode.TransferLeader(member + 1) }
	}
	return err
}
