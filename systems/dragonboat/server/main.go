// SPDX-License-Identifier: Apache-2.0

// raftperf-dragonboat-server is dragonboat behind the wire protocol, with the
// library's own log and transport.
package main

import (
	"errors"
	"flag"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/client"
	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/logger"

	"raftperf/wire"
)

var (
	heartbeat         = flag.Duration("heartbeat", 100*time.Millisecond, "between two heartbeats of the leader")
	snapshotThreshold = flag.Uint64("snapshot-threshold", 100000, "entries between two snapshots")
	snapshotTrailing  = flag.Uint64("snapshot-trailing", 5000, "entries kept for followers that lag")
	compression       = flag.String("compression", "off", "on or off: each entry is compressed with Snappy")
	quiesce           = flag.String("quiesce", "off", "on or off: idle groups stop their heartbeats")
	writeBuffer       = flag.Uint64("write-buffer", config.GetDefaultLogDBConfig().KVWriteBufferSize,
		"bytes of a Pebble memtable; each of its log files reserves as many")
)

// The library wants a timeout for each request. Clients have shorter ones of their own.
const requestTimeout = time.Minute

func main() { wire.Run("dragonboat", start) }

// node is the Raft of one group. The library's ids are ours plus 1, and 0 stands for nobody.
type node struct {
	*groups
	id        uint64
	group     uint64
	isActive  bool
	server    *wire.Server
	session   *client.Session
	term      atomic.Pointer[term]
	committed atomic.Uint64 // the last index that the state machine was given
	proposals chan proposal
}

func start(server *wire.Server, options wire.Options) (wire.Raft, error) {
	if *heartbeat < time.Millisecond {
		return nil, errors.New("--heartbeat is below the library's resolution; use 1ms or more")
	}
	logger.GetLogger("raft").SetLevel(logger.ERROR)
	logger.GetLogger("transport").SetLevel(logger.WARNING)

	all := &groups{options: options, tick: heartbeat.Truncate(time.Millisecond)}
	expert := config.GetDefaultExpertConfig()
	expert.LogDB.KVWriteBufferSize = *writeBuffer
	var err error
	all.host, err = dragonboat.NewNodeHost(config.NodeHostConfig{
		NodeHostDir: options.Dir, RaftAddress: options.Nodes[options.Node],
		RTTMillisecond: uint64(all.tick.Milliseconds()), Expert: expert,
		RaftEventListener: all, SystemEventListener: events{},
	})
	if err != nil {
		return nil, err
	}
	return all.StartGroup(0, true, server)
}

// Status lacks what the library does not tell: whether this node is a candidate, and its commit
// index. A new leader that may have entries left to apply claims one more than it has seen.
func (n *node) Status() wire.NodeStatus {
	now := n.term.Load()
	isSettled := now.isSettled.Load()
	status := wire.NodeStatus{Leader: wire.NoNode, Term: now.number, CommitIndex: n.committed.Load()}
	if now.leader != 0 {
		status.Leader = wire.NodeOf(now.leader - 1)
	}
	if now.leader == n.id {
		status.Role = wire.Leader
		if !isSettled {
			status.CommitIndex++
		}
	}
	return status
}

// ConfirmsOnFollowers is true because the library forwards a follower's ReadIndex to the leader.
func (n *node) ConfirmsOnFollowers() bool { return true }

func (n *node) Confirm() error {
	now, timeout := n.term.Load(), requestTimeout
	if now.leader == 0 {
		return wire.ErrNotLeader
	}
	if now.leader != n.id { // Only the timeout reveals that a forwarded request was lost or dropped.
		timeout = n.options.ElectionTimeout
	}
	request, err := n.host.ReadIndex(n.group, timeout)
	if err != nil {
		return err
	}
	if now.await(request) != completed {
		return wire.ErrNotLeader
	}
	return nil
}

func (n *node) TransferLeader(to int) error {
	if n.group != firstGroup { // Only the first group changes its members.
		return n.host.RequestLeaderTransfer(n.group, uint64(to)+1)
	}
	for id := range n.voters() {
		if wire.NodeOf(id-1) == to {
			return n.host.RequestLeaderTransfer(n.group, id)
		}
	}
	return errors.New("that node is no voter")
}
