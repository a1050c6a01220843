// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"raftperf/wire"
)

// openLog reads what the node had. A new one begins with a snapshot that says who the members are.
func (n *node) openLog(dir string, logger *zap.Logger) error {
	logDir, snapshotDir := filepath.Join(dir, "wal"), filepath.Join(dir, "snap")
	if err := os.MkdirAll(snapshotDir, 0o755); err != nil {
		return err
	}
	n.snapshots = snap.New(logger, snapshotDir)
	wal.SegmentSizeBytes = *segmentSize
	if !wal.Exist(logDir) {
		if err := n.createLog(logDir, logger); err != nil {
			return err
		}
	}
	known, err := wal.ValidSnapshotEntries(logger, logDir)
	if err != nil {
		return err
	}
	snapshot, err := n.snapshots.LoadNewestAvailable(known)
	if err != nil {
		return err
	}
	if err := removeNewerSnapshots(snapshotDir, snapshot.Metadata.GetIndex()); err != nil {
		return err
	}
	if err := n.restore(snapshot); err != nil {
		return err
	}
	if err := n.applier.runQueued(); err != nil { // The node serves nothing before its state is restored.
		return err
	}
	n.members = snapshot.Metadata.ConfState
	state, entries, err := n.readLog(logDir, mark(snapshot), logger)
	if err != nil {
		return err
	}
	if err := n.syncRecovered(logDir, snapshotDir, dir); err != nil {
		return err
	}
	if err := n.memory.SetHardState(state); err != nil {
		return err
	}
	for _, kind := range []string{"wal", "snap"} {
		fileutil.PurgeFile(logger, filepath.Join(dir, kind), kind, 2, time.Second, nil)
	}
	return n.memory.Append(entries)
}

func (n *node) createLog(dir string, logger *zap.Logger) (err error) {
	if n.log, err = wal.Create(logger, dir, nil); err != nil {
		return err
	}
	one := new(uint64(foundingIndex))
	first := &raftpb.SnapshotMetadata{ConfState: n.members, Index: one, Term: one}
	if err := n.save(&raftpb.Snapshot{Metadata: first}); err != nil {
		return err
	}
	if err := n.log.Save(&raftpb.HardState{Term: one, Commit: one}, nil); err != nil {
		return err
	}
	return n.log.Close()
}

// readLog repairs a log whose last record was cut off, as etcd does.
func (n *node) readLog(dir string, from *walpb.Snapshot, logger *zap.Logger) (
	state *raftpb.HardState, entries []*raftpb.Entry, err error,
) {
	for isRepaired := false; ; isRepaired = true {
		if n.log, err = wal.Open(logger, dir, from); err != nil {
			return state, nil, err
		}
		_, state, entries, err = n.log.ReadAll()
		if isRepaired || !errors.Is(err, io.ErrUnexpectedEOF) {
			return state, entries, err
		}
		// A log that failed to close keeps its lock, for which the repair would wait for ever.
		if err := n.log.Close(); err != nil {
			return state, nil, err
		}
		wal.Repair(logger, dir)
	}
}

// syncRecovered syncs what a killed process may have left in the page cache. The node will
// acknowledge those entries without writing them again.
func (n *node) syncRecovered(dirs ...string) error {
	err := n.log.Sync()
	for _, path := range dirs {
		dir, opened := os.Open(path)
		if opened != nil {
			return opened
		}
		err = errors.Join(err, dir.Sync(), dir.Close())
	}
	return err
}

// removeNewerSnapshots removes the files that a crash left without a record in the log. The purge
// keeps only the newest files, so two of them would displace the snapshot that the node needs.
func removeNewerSnapshots(dir string, used uint64) error {
	files, err := os.ReadDir(dir)
	for _, file := range files {
		// The names are TERM-INDEX.snap, INDEX.snap.db, and tmp* for an unfinished state file.
		var index uint64
		name := file.Name()
		_, scanned := fmt.Sscanf(name[strings.IndexByte(name, '-')+1:], "%x.snap", &index)
		if (scanned == nil && index > used) || strings.HasPrefix(name, "tmp") {
			err = errors.Join(err, os.Remove(filepath.Join(dir, file.Name())))
		}
	}
	return err
}

func mark(snapshot *raftpb.Snapshot) *walpb.Snapshot {
	at := snapshot.Metadata
	return &walpb.Snapshot{Index: at.Index, Term: at.Term, ConfState: at.ConfState}
}

// save puts a snapshot on the disk.
func (n *node) save(snapshot *raftpb.Snapshot) error {
	if err := n.snapshots.SaveSnap(snapshot); err != nil {
		return err
	}
	return n.log.SaveSnapshot(mark(snapshot))
}

// persist writes ready to the log, and continues from the leader's snapshot if it has one.
func (n *node) persist(ready raft.Ready) error {
	if raft.IsEmptySnap(ready.Snapshot) {
		return n.log.Save(ready.HardState, ready.Entries)
	}
	n.saving.Lock() // Sync takes no lock of its own.
	defer n.saving.Unlock()
	if err := n.save(ready.Snapshot); err != nil {
		return err
	}
	if err := n.log.Save(ready.HardState, ready.Entries); err != nil {
		return err
	}
	// Save does not sync a new commit index, without which a restart ignores the snapshot.
	if err := n.log.Sync(); err != nil {
		return err
	}
	previous, _ := n.memory.Snapshot()
	if err := n.release(previous, ready.Snapshot); err != nil {
		return err
	}
	wire.Event("snapshot_installed", "index", ready.Snapshot.Metadata.GetIndex())
	return n.restore(ready.Snapshot)
}
