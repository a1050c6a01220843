// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path/filepath"
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"raftperf/wire"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openNode(t *testing.T, dir string) *node {
	n := newNode(wire.NewServer(0, 1, 0, 1), wire.Options{Founders: 1})
	must(t, n.openLog(dir, zap.NewNop()))
	return n
}

func viewAt(index uint64) *wire.View {
	server := wire.NewServer(0, 1, 0, 1)
	server.Apply([]wire.Entry{{Index: index}})
	return server.View()
}

// receiveSnapshot stores the state file, as the transport does before it delivers the message.
func receiveSnapshot(t *testing.T, n *node, index uint64) *raftpb.Snapshot {
	_, err := n.snapshots.SaveDBFrom(stream(viewAt(index)), index)
	must(t, err)
	return snapshotAt(index)
}

func install(t *testing.T, n *node, index uint64) {
	committed := &raftpb.HardState{Term: new(uint64(1)), Commit: &index}
	must(t, n.persist(raft.Ready{HardState: committed, Snapshot: receiveSnapshot(t, n, index)}))
}

func TestARestartRestoresTheNewestOfTwoStateFiles(t *testing.T) {
	dir := t.TempDir()
	n := openNode(t, dir)
	for index := uint64(2); index <= 5; index++ {
		message := &raftpb.Message{Term: new(uint64(1)), Commit: &index, Entries: []*raftpb.Entry{entry(index)}}
		must(t, n.storeBatch([]write{{message: message}}))
		must(t, n.saveOwn(snapshotAt(index).Metadata, viewAt(index)))
	}
	must(t, n.log.Close())
	if files, _ := filepath.Glob(filepath.Join(dir, "snap", "*.snap.db")); len(files) != 2 {
		t.Errorf("the state files are %v", files)
	}
	restarted := openNode(t, dir)
	defer restarted.log.Close()
	if index := restarted.server.AppliedIndex(); index != 5 {
		t.Errorf("the state is at index %d", index)
	}
}

func TestALaggingApplierRestoresSnapshotsWhoseFilesAreGone(t *testing.T) {
	n := openNode(t, t.TempDir())
	defer n.log.Close()
	for _, index := range []uint64{10, 20, 30} {
		install(t, n, index)
	}
	must(t, n.applier.runQueued())
	if index := n.server.AppliedIndex(); index != 30 || n.applier.index != 30 {
		t.Errorf("the state is at index %d, and the applier at %d", index, n.applier.index)
	}
}

func TestAnOwnSnapshotDoesNotReplaceANewerOneFromTheLeader(t *testing.T) {
	n := openNode(t, t.TempDir())
	defer n.log.Close()
	install(t, n, 90)
	must(t, n.saveOwn(snapshotAt(40).Metadata, viewAt(40)))
	if stored, _ := n.memory.Snapshot(); stored.Metadata.GetIndex() != 90 {
		t.Errorf("the snapshot is at index %d", stored.Metadata.GetIndex())
	}
}
