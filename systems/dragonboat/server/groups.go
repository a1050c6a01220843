// SPDX-License-Identifier: Apache-2.0

package main

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	"github.com/lni/dragonboat/v3/logger"
	"github.com/lni/dragonboat/v3/raftio"
	"github.com/lni/dragonboat/v3/statemachine"

	"raftperf/wire"
)

const (
	firstGroup      = 1 // The library's ids of groups are ours plus 1.
	proposalsQueued = 4096
	// The library makes a group quiescent after 20 election timeouts without activity.
	timeoutsUntilQuiescent = 20 + 2
)

// groups is one NodeHost, whose groups share its log, transport, timer and worker threads.
type groups struct {
	host    *dragonboat.NodeHost
	options wire.Options
	tick    time.Duration
	nodes   sync.Map // from the library's id of a group to its *node

	lastIdleElection atomic.Pointer[time.Time]
}

func (g *groups) electionTicks() uint64 {
	return uint64((g.options.ElectionTimeout + g.tick - 1) / g.tick)
}

func (g *groups) StartGroup(group int, isActive bool, server *wire.Server) (wire.Raft, error) {
	n := &node{groups: g, id: g.options.ID + 1, group: uint64(group) + firstGroup, isActive: isActive, server: server}
	n.term.Store(newTerm(0, 0))
	if isActive {
		n.session, n.proposals = g.host.GetNoOPSession(n.group), make(chan proposal, proposalsQueued)
		go n.watchProposals()
	}
	if group == 1 { // These log a dozen lines for each group that starts.
		for _, name := range []string{"dragonboat", "rsm", "logdb", "config"} {
			logger.GetLogger(name).SetLevel(logger.ERROR)
		}
	}
	g.nodes.Store(n.group, n)
	members := map[uint64]dragonboat.Target{}
	for i := 0; i < g.options.Founders && !g.options.Joins; i++ {
		members[uint64(i+1)] = g.options.Nodes[i]
	}
	entryCompression := config.NoCompression
	if *compression == "on" {
		entryCompression = config.Snappy
	}
	create := func(uint64, uint64) statemachine.IConcurrentStateMachine { return &stateMachine{node: n} }
	return n, g.host.StartConcurrentCluster(members, g.options.Joins, create, config.Config{
		ClusterID: n.group, NodeID: n.id, CheckQuorum: true, EntryCompressionType: entryCompression,
		IsObserver:   g.options.Joins, // until its log says that it has been promoted
		HeartbeatRTT: 1, ElectionRTT: g.electionTicks(), Quiesce: *quiesce == "on" && !isActive,
		SnapshotEntries: *snapshotThreshold, CompactionOverhead: *snapshotTrailing,
	})
}

func (g *groups) LeaderUpdated(info raftio.LeaderInfo) {
	found, _ := g.nodes.Load(info.ClusterID)
	n := found.(*node)
	n.changeTerm(info)
	if !n.isActive {
		now := time.Now()
		g.lastIdleElection.Store(&now)
	}
}

// AwaitsQuiescence goes by the time, since the library does not report which groups are quiescent.
func (g *groups) AwaitsQuiescence() bool {
	last := g.lastIdleElection.Load()
	return *quiesce == "on" && last != nil &&
		time.Since(*last) < time.Duration(timeoutsUntilQuiescent*g.electionTicks())*g.tick
}
