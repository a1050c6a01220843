// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"raftperf/wire"
)

func TestARestartRemovesSnapshotsThatTheLogDoesNotKnow(t *testing.T) {
	dir := t.TempDir()
	open := func() *node {
		n := newNode(wire.NewServer(0, 1, 0, 1), wire.Options{Founders: 1})
		if err := n.openLog(dir, zap.NewNop()); err != nil {
			t.Fatal(err)
		}
		return n
	}
	first := open()
	orphan := &raftpb.SnapshotMetadata{ConfState: first.members, Index: new(uint64(30)), Term: new(uint64(2))}
	if err := first.snapshots.SaveSnap(&raftpb.Snapshot{Metadata: orphan}); err != nil {
		t.Fatal(err)
	}
	receiveSnapshot(t, first, 30)
	if err := os.WriteFile(filepath.Join(dir, "snap", "tmp123"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := first.log.Close(); err != nil {
		t.Fatal(err)
	}
	defer open().log.Close()
	if files, _ := os.ReadDir(filepath.Join(dir, "snap")); len(files) != 1 {
		t.Errorf("%d snapshots remain, but the log knows one", len(files))
	}
}
