// SPDX-License-Identifier: Apache-2.0

// raftperf-hashicorp-raft-server is hashicorp/raft behind the wire protocol.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"go.etcd.io/bbolt"

	"raftperf/wire"
)

var (
	batchMax          = flag.Int("batch-max", 1024, "entries in one write to the log and in one message to a follower")
	batchApply        = flag.String("batch-apply", "on", "on or off: requests queue for the next write, up to --batch-max")
	logStore          = flag.String("log-store", "wal", "boltdb or wal")
	logCache          = flag.Int("log-cache", 16384, "newest entries that replication reads from memory")
	inflightMessages  = flag.Int("inflight-messages", raft.DefaultMaxRPCsInFlight, "unanswered messages to a follower")
	commitTimeout     = flag.Duration("commit-timeout", raft.DefaultConfig().CommitTimeout, "time without a write after which followers are told the commit index")
	segmentSize       = flag.Int("segment-size", wal.DefaultSegmentSize, "bytes of a log file of raft-wal")
	freelistSync      = flag.String("freelist-sync", "off", "on or off: BoltDB writes its list of free pages with each commit")
	storageError      = flag.String("storage-error", "exit", "exit or continue: what a node does when its log cannot be written")
	snapshotInterval  = flag.Duration("snapshot-interval", 25*time.Millisecond, "between two looks at --snapshot-threshold")
	snapshotThreshold = flag.Uint64("snapshot-threshold", 100000, "entries since the last snapshot that are worth one")
	snapshotTrailing  = flag.Uint64("snapshot-trailing", 10240, "entries kept for followers that lag")
)

func main() { wire.Run("hashicorp-raft", start) }

// node is the library's state machine and the server's Raft.
type node struct {
	*raft.Raft
	*groups
	server      *wire.Server
	nodes       []string
	proposals   chan proposal
	settledTerm atomic.Uint64
	applied     []wire.Entry // of one batch
	snapshots   raft.SnapshotStore
	committed   atomic.Pointer[raft.Configuration] // the last that the state machine has seen
}

type store interface {
	raft.LogStore
	raft.StableStore
}

type proposal struct {
	entries [][]byte
	futures []raft.ApplyFuture
}

// newConfig buffers applyCh by default. Unbuffered, a log write takes one entry per goroutine that
// is blocked in Apply, and this server has only one goroutine per connection.
func newConfig(options wire.Options, logger hclog.Logger) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = id(options.ID)
	config.Logger = logger
	config.HeartbeatTimeout, config.ElectionTimeout = options.ElectionTimeout, options.ElectionTimeout
	config.LeaderLeaseTimeout = options.ElectionTimeout / 2
	config.CommitTimeout = *commitTimeout
	config.MaxAppendEntries = *batchMax
	config.BatchApplyCh = *batchApply == "on"
	config.SnapshotInterval = *snapshotInterval
	config.SnapshotThreshold = *snapshotThreshold
	config.TrailingLogs = *snapshotTrailing
	return config
}

func start(server *wire.Server, options wire.Options) (wire.Raft, error) {
	port, err := listen(options.Nodes[options.Node])
	if err != nil {
		return nil, err
	}
	return (&groups{options, port}).StartGroup(0, true, server)
}

// groups are independent instances of the library, which share only a port.
type groups struct {
	options wire.Options
	port    *sharedPort
}

func (g *groups) StartGroup(group int, isActive bool, server *wire.Server) (wire.Raft, error) {
	options, level := g.options, hclog.Info
	if group > 0 {
		options.Dir, level = filepath.Join(options.Dir, fmt.Sprint("group", group)), hclog.Off
		if err := os.MkdirAll(options.Dir, 0o755); err != nil {
			return nil, err
		}
	}
	logger := hclog.New(&hclog.LoggerOptions{Name: "raft", Level: level, JSONFormat: true})
	config := newConfig(options, logger)
	if !isActive { // An idle group has nothing to snapshot.
		config.SnapshotInterval = raft.DefaultConfig().SnapshotInterval
	}

	log, err := openLog(options.Dir, logger)
	if err != nil {
		return nil, err
	}
	if *storageError == "exit" {
		log = exitingStore{log}
	}
	cache, err := raft.NewLogCache(*logCache, log)
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(options.Dir, 2, logger)
	if err != nil {
		return nil, err
	}
	transport := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:  g.port.layer(uint32(group)),
		MaxPool: 3, MaxRPCsInFlight: *inflightMessages, Timeout: 10 * time.Second, Logger: logger,
	})
	if !options.Joins {
		var members raft.Configuration
		for i, address := range options.Nodes[:options.Founders] {
			members.Servers = append(members.Servers, raft.Server{ID: id(uint64(i)), Address: raft.ServerAddress(address)})
		}
		err = raft.BootstrapCluster(config, cache, log, snapshots, transport, members)
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // which says that this is a restart
			return nil, err
		}
	}
	n := &node{server: server, groups: g, nodes: options.Nodes, snapshots: snapshots}
	if n.Raft, err = raft.NewRaft(config, n, cache, log, snapshots, transport); err != nil {
		return nil, err
	}
	if isActive {
		n.proposals = make(chan proposal, 1024)
		go n.watchProposals()
		go n.settleAsLeader()
	}
	return n, nil
}

func openLog(dir string, logger hclog.Logger) (store, error) {
	switch *logStore {
	case "boltdb":
		return boltdb.New(boltdb.Options{Path: filepath.Join(dir, "raft.db"), BoltOptions: boltOptions()})
	case "wal":
		return wal.Open(dir, wal.WithLogger(logger), wal.WithSegmentSize(*segmentSize))
	}
	return nil, fmt.Errorf("--log-store: %q is neither boltdb nor wal", *logStore)
}

// boltOptions are Vault's. With BoltDB's own, every commit writes the list of free pages, and the
// truncation after one burst of writes leaves that list long for good.
func boltOptions() *bbolt.Options {
	options := *bbolt.DefaultOptions
	if *freelistSync == "off" {
		options.NoFreelistSync = true
		options.FreelistType = bbolt.FreelistMapType
	}
	return &options
}

func (n *node) Status() wire.NodeStatus {
	status := wire.NodeStatus{
		Role: wire.Role(n.State()), // the library counts them as the protocol does
		Term: n.CurrentTerm(), CommitIndex: n.CommitIndex(), Leader: wire.NoNode,
	}
	if _, id := n.LeaderWithID(); id != "" {
		status.Leader = wire.NodeOf(memberOf(id))
	}
	// A new leader may have entries left to apply, so it claims one more than it has seen.
	if status.Role == wire.Leader && n.settledTerm.Load() != status.Term {
		status.CommitIndex++
	}
	return status
}

func (n *node) Propose(entries [][]byte) {
	futures := make([]raft.ApplyFuture, len(entries))
	for i, entry := range entries {
		futures[i] = n.Raft.Apply(entry, 0)
	}
	n.proposals <- proposal{entries, futures}
}

// watchProposals finds those that failed; the others are answered when they are applied. The last
// of a proposal comes first, so that one wait is enough.
func (n *node) watchProposals() {
	for proposal := range n.proposals {
		for i := len(proposal.futures) - 1; i >= 0; i-- {
			switch err := proposal.futures[i].Error(); {
			case err == nil:
			case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
				n.server.Refuse(proposal.entries[i])
			default:
				n.server.AbandonAll()
			}
		}
	}
}

// settleAsLeader gives every term an entry of ours. The library's own is not shown to the state
// machine, which would not know how far it is.
func (n *node) settleAsLeader() {
	for isLeader := range n.LeaderCh() {
		for isLeader && n.settle() != nil && n.State() == raft.Leader { // It is in a transfer.
			time.Sleep(10 * time.Millisecond)
		}
	}
}

// settle returns nil once this leader has applied all that earlier terms have committed.
func (n *node) settle() error {
	term := n.CurrentTerm()
	if n.settledTerm.Load() == term {
		return nil
	}
	err := n.Raft.Apply(nil, 0).Error()
	if err == nil {
		n.settledTerm.Store(term)
	}
	return err
}

// Confirm needs no wait for the state machine: what this leader has acknowledged is applied.
func (n *node) Confirm() error {
	if err := n.VerifyLeader().Error(); err != nil {
		return err
	}
	return n.settle()
}

func (n *node) TransferLeader(to int) error {
	member, err := n.Members().VoterAt(to)
	if err != nil {
		return err
	}
	return n.LeadershipTransferToServer(id(member), raft.ServerAddress(n.nodes[to])).Error()
}

// The state machine. ApplyBatch is called in place of Apply.

func (n *node) ApplyBatch(logs []*raft.Log) []interface{} {
	n.applied = n.applied[:0]
	for _, log := range logs {
		entry := wire.Entry{Index: log.Index}
		if log.Type == raft.LogCommand {
			entry.Data = log.Data
		} else if log.Type == raft.LogConfiguration {
			members := raft.DecodeConfiguration(log.Data)
			n.committed.Store(&members)
		}
		n.applied = append(n.applied, entry)
	}
	n.server.Apply(n.applied)
	return make([]interface{}, len(logs))
}

func (n *node) Apply(log *raft.Log) interface{} { return n.ApplyBatch([]*raft.Log{log})[0] }

func (n *node) Snapshot() (raft.FSMSnapshot, error) { return snapshot{n.server.BeginSnapshot()}, nil }

func (n *node) Restore(from io.ReadCloser) error {
	defer from.Close()
	if stored, err := n.snapshots.List(); err == nil && len(stored) > 0 {
		n.committed.Store(&stored[0].Configuration)
	}
	return n.server.RestoreFrom(from)
}

type snapshot struct{ view *wire.View }

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.view.Save(sink); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (s snapshot) Release() {}
