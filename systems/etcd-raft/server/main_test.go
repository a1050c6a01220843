// SPDX-License-Identifier: Apache-2.0

package main

import (
	"path/filepath"
	"testing"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"raftperf/wire"
)

func newRawNode(t *testing.T, storage raft.Storage) *raft.RawNode {
	n, err := raft.NewRawNode(&raft.Config{
		ID: 1, Storage: storage, HeartbeatTick: 1, ElectionTick: 10, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 1,
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func entry(index uint64) *raftpb.Entry { return &raftpb.Entry{Term: new(uint64(1)), Index: &index} }

func snapshotAt(index uint64) *raftpb.Snapshot {
	at := &raftpb.SnapshotMetadata{ConfState: members(), Term: new(uint64(1)), Index: &index}
	return &raftpb.Snapshot{Metadata: at}
}

func members() *raftpb.ConfState { return &raftpb.ConfState{Voters: []uint64{1}} }

func TestQueuedWritesAreStoredInOrderBeforeTheirResponses(t *testing.T) {
	n := newNode(wire.NewServer(0, 1, 0, 1), wire.Options{Founders: 1})
	if err := n.openLog(t.TempDir(), zap.NewNop()); err != nil {
		t.Fatal(err)
	}
	replaced := entry(3)
	replaced.Term = new(uint64(2))
	writes := []write{
		{message: &raftpb.Message{Entries: []*raftpb.Entry{entry(2), entry(3), entry(4)}, Responses: []*raftpb.Message{{}}}},
		{message: &raftpb.Message{Entries: []*raftpb.Entry{replaced}, Responses: []*raftpb.Message{{}}}},
	}
	if responses, err := n.store(writes); err != nil || len(responses) != 2 {
		t.Fatalf("%v, %v", responses, err)
	}
	last, _ := n.memory.LastIndex()
	if term, _ := n.memory.Term(last); last != 3 || term != 2 {
		t.Errorf("the log ends at index %d in term %d", last, term)
	}
	n.log.Close()
	if responses, err := n.store(writes); err == nil || len(responses) != 0 {
		t.Error("a write that failed was acknowledged")
	}
}

func TestASingleNodeCommitsOnlySavedEntries(t *testing.T) {
	memory := raft.NewMemoryStorage()
	if err := memory.ApplySnapshot(snapshotAt(1)); err != nil {
		t.Fatal(err)
	}
	n := newRawNode(t, memory)
	if err := n.Campaign(); err != nil {
		t.Fatal(err)
	}
	committed := 0
	for n.HasReady() {
		ready := n.Ready()
		saved, _ := memory.LastIndex()
		for _, entry := range ready.CommittedEntries {
			if committed++; entry.GetIndex() > saved {
				t.Errorf("entry %d is committed, and the log ends at %d", entry.GetIndex(), saved)
			}
		}
		if err := memory.Append(ready.Entries); err != nil {
			t.Fatal(err)
		}
		n.Advance(ready)
	}
	if committed == 0 {
		t.Error("the leader's first entry was not committed")
	}
}

func TestTheLeadersSnapshotIsOnDiskBeforeItIsAcknowledged(t *testing.T) {
	dir := t.TempDir()
	n := newNode(wire.NewServer(0, 1, 0, 1), wire.Options{Founders: 1})
	if err := n.openLog(dir, zap.NewNop()); err != nil {
		t.Fatal(err)
	}
	defer n.log.Close()
	ready := raft.Ready{HardState: &raftpb.HardState{Term: new(uint64(1)), Commit: new(uint64(2))}}
	if err := n.persist(ready); err != nil {
		t.Fatal(err)
	}
	ready.HardState = &raftpb.HardState{Term: new(uint64(1)), Commit: new(uint64(90))}
	ready.Snapshot = receiveSnapshot(t, n, 90)
	if err := n.persist(ready); err != nil {
		t.Fatal(err)
	}
	// What a restart would find: the log is still open, so its buffer is not included.
	known, err := wal.ValidSnapshotEntries(zap.NewNop(), filepath.Join(dir, "wal"))
	if err != nil || known[len(known)-1].GetIndex() != 90 {
		t.Fatalf("%v, %v", known, err)
	}
}
