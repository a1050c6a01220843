// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"io"
	"log"
	"os"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"raftperf/wire"
)

// As in etcd, a raftpb.Snapshot holds only metadata. The state is streamed, to a .snap.db file or to a follower.

// foundingIndex is the index of the snapshot with which every log begins. That snapshot has no state file.
const foundingIndex = 1

func stream(view *wire.View) io.ReadCloser {
	reader, writer := io.Pipe()
	go func() { writer.CloseWithError(view.Save(writer)) }()
	return reader
}

// snapshotIfDue runs on the applier. It saves the snapshot after the queued writes, since a restart
// ignores a snapshot beyond the saved commit index.
func (n *node) snapshotIfDue() {
	a := &n.applier
	if a.index-a.snapshotAt < *snapshotThreshold || n.isSnapshotting.Swap(true) {
		return
	}
	a.snapshotAt = a.index
	at, view := a.position(), n.server.BeginSnapshot()
	n.writes.push(write{then: func() {
		defer n.isSnapshotting.Store(false)
		if err := n.saveOwn(at, view); err != nil {
			log.Fatal(err)
		}
	}})
}

// saveOwn writes this node's snapshot and compacts the log.
func (n *node) saveOwn(at *raftpb.SnapshotMetadata, view *wire.View) error {
	index, state := at.GetIndex(), stream(view)
	defer state.Close()
	if _, err := n.snapshots.SaveDBFrom(state, index); err != nil {
		return err
	}
	n.saving.Lock()
	defer n.saving.Unlock()
	previous, _ := n.memory.Snapshot()
	snapshot, err := n.memory.CreateSnapshot(index, at.ConfState, nil)
	if errors.Is(err, raft.ErrSnapOutOfDate) { // The leader's snapshot has overtaken this one.
		return nil
	} else if err != nil {
		return err
	}
	if err := n.save(snapshot); err != nil {
		return err
	}
	if index > *snapshotTrailing {
		_ = n.memory.Compact(index - *snapshotTrailing) // fails where so much is gone already
	}
	return n.release(previous, snapshot)
}

// release frees the files that a saved snapshot makes obsolete. The previous snapshot keeps its
// state, since a restart falls back on it if the newest .snap file is unreadable.
func (n *node) release(previous, saved *raftpb.Snapshot) error {
	if err := n.log.ReleaseLockTo(saved.Metadata.GetIndex()); err != nil {
		return err
	}
	return n.snapshots.ReleaseSnapDBs(previous)
}

// sendSnapshot sends the current state in place of the stored snapshot, as etcd does. The stored one
// may predate the recipient's membership, and a node refuses a snapshot that does not name it.
func (n *node) sendSnapshot(message *raftpb.Message) {
	n.applier.tasks.push(func() error {
		view := n.server.View()
		message.Snapshot = &raftpb.Snapshot{Metadata: n.applier.position()}
		n.peers.SendSnapshot(snap.NewMessage(message, stream(view), view.Size()))
		return nil
	})
}

// restore continues the log from a saved snapshot, and has the applier read its state.
func (n *node) restore(snapshot *raftpb.Snapshot) error {
	if err := n.memory.ApplySnapshot(snapshot); err != nil {
		return err
	}
	at := snapshot.Metadata
	state, err := n.openState(at.GetIndex()) // A later snapshot may remove the file before the applier is ready.
	if err != nil {
		return err
	}
	n.applier.tasks.push(func() error {
		a := &n.applier
		a.index, a.term, a.members, a.snapshotAt = at.GetIndex(), at.GetTerm(), at.ConfState, at.GetIndex()
		if state != nil {
			defer state.Close()
			if err := n.server.RestoreFrom(state); err != nil {
				return err
			}
		}
		n.calls <- func() { n.appliedIndex = at.GetIndex() }
		return nil
	})
	return nil
}

// openState returns nil for the founding snapshot.
func (n *node) openState(index uint64) (*os.File, error) {
	if index == foundingIndex {
		return nil, nil
	}
	path, err := n.snapshots.DBFilePath(index)
	if err != nil {
		return nil, err
	}
	return os.Open(path)
}
