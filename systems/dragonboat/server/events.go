// SPDX-License-Identifier: Apache-2.0

package main

import (
	"github.com/lni/dragonboat/v3/raftio"

	"raftperf/wire"
)

// events logs the library's events that system.toml has patterns for.
type events struct{}

func (events) SnapshotReceived(info raftio.SnapshotInfo) {
	wire.Event("snapshot_installed", "from", info.From-1)
}

// LogCompacted comes when entries have been deleted, as their compaction in the database begins.
func (events) LogCompacted(info raftio.EntryInfo) { wire.TimedEvent("compaction", "index", info.Index) }

func (events) MembershipChanged(info raftio.NodeInfo) {
	if info.ClusterID == firstGroup {
		wire.Event("members")
	}
}

func (events) NodeHostShuttingDown()                       {}
func (events) NodeUnloaded(raftio.NodeInfo)                {}
func (events) NodeReady(raftio.NodeInfo)                   {}
func (events) ConnectionEstablished(raftio.ConnectionInfo) {}
func (events) ConnectionFailed(raftio.ConnectionInfo)      {}
func (events) SendSnapshotStarted(raftio.SnapshotInfo)     {}
func (events) SendSnapshotCompleted(raftio.SnapshotInfo)   {}
func (events) SendSnapshotAborted(raftio.SnapshotInfo)     {}
func (events) SnapshotRecovered(raftio.SnapshotInfo)       {}
func (events) SnapshotCreated(raftio.SnapshotInfo)         {}
func (events) SnapshotCompacted(raftio.SnapshotInfo)       {}
func (events) LogDBCompacted(raftio.EntryInfo)             {}
