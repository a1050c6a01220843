// SPDX-License-Identifier: Apache-2.0
//! The log in memory, written through to a write-ahead log if the node has one.

use bytes::Bytes;
use protobuf::Message as _;
use raft::eraftpb::{ConfState, Entry, EntryType, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, Storage, StorageError};
use raftperf_wire::disk::{Disk, Format, Recovered};
use raftperf_wire::{events, fail, Entries, State};
use serde::{Deserialize, Serialize};
use tokio::task::JoinHandle;

use crate::members::raft_id;
use crate::node::Shared;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Id {
    pub term: u64,
    pub index: u64,
}

impl Id {
    pub fn of(entry: &Entry) -> Self {
        Self { term: entry.term, index: entry.index }
    }
}

/// The state machine, which is also what a snapshot holds.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Replica {
    pub applied: Id,
    pub state: State,
    /// A `ConfState`, which serde cannot write.
    members: Vec<u8>,
}

impl Replica {
    pub fn members(&self) -> ConfState {
        ConfState::parse_from_bytes(&self.members).unwrap_or_else(|error| fail(error))
    }

    pub fn set_members(&mut self, members: &ConfState) {
        self.members = members.write_to_bytes().expect("it encodes");
    }
}

pub fn changes_members(entry: &Entry) -> bool {
    entry.entry_type == EntryType::EntryConfChangeV2
}

/// A read's entry is empty, and so is a new leader's first.
pub fn is_write(entry: &Entry) -> bool {
    !changes_members(entry) && !entry.data.is_empty()
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Files;

impl Format for Files {
    type Id = Id;
    /// Whether it changes the members, and its data.
    type Entry = (bool, Bytes);
    /// The term, the node that got this one's vote in it or 0, and an index that is committed.
    type Vote = (u64, u64, u64);
    type Snapshot = Replica;

    fn index(id: &Id) -> u64 {
        id.index
    }

    fn covered(replica: &Replica) -> Option<u64> {
        Some(replica.applied.index)
    }
}

pub struct Store {
    disk: Option<Disk<Files>>,
    vote: (u64, u64, u64),
    purged: Id,
    /// Without a gap, from the one after `purged`.
    entries: Entries<Entry>,
    shared: Shared,
    saving: Option<JoinHandle<()>>,
}

impl Store {
    /// Also puts the recovered snapshot into `shared`.
    pub async fn recover(mut recovered: Recovered<Files>, founders: usize, shared: Shared) -> Self {
        let entry = |(Id { term, index }, (is_change, data))| {
            let entry_type =
                if is_change { EntryType::EntryConfChangeV2 } else { EntryType::EntryNormal };
            Entry { term, index, entry_type, data, ..Entry::default() }
        };
        let applied = recovered.snapshot.applied;
        if applied.index == 0 {
            // A node that joins begins with them too, since the log does. It is not among them.
            recovered
                .snapshot
                .set_members(&ConfState::from(((0..founders as u64).map(raft_id), [])));
        }
        shared.lock().replica = recovered.snapshot;
        let mut store = Self {
            disk: recovered.disk,
            vote: recovered.vote.unwrap_or_default(),
            purged: recovered.purged.unwrap_or_default(),
            entries: recovered.entries.into_iter().map(entry).collect(),
            shared,
            saving: None,
        };
        if let (Some(disk), None) = (&store.disk, recovered.purged) {
            disk.purge(Id::default()).await; // raft-rs has no entry 0.
        }
        if store.term(applied.index) != Ok(applied.term) {
            store.restart_log(applied).await; // The node ended while it installed a snapshot.
        }
        store
    }

    /// Adds entries, which replace any from their first index on. Returns whether they must be
    /// waited for, in which case `done` is called once they and all earlier changes are stored.
    pub async fn save(
        &mut self,
        entries: Vec<Entry>,
        done: impl FnOnce() + Send + 'static,
    ) -> bool {
        let kept = entries.first().map_or(self.entries.count(), |first| self.position(first.index));
        if let Some(disk) = &self.disk {
            if let Some(replaced) = self.entries.get(kept) {
                disk.wal.truncate(replaced.index).await;
            }
            let records = entries
                .iter()
                .map(|entry| (Id::of(entry), (changes_members(entry), entry.data.clone())));
            disk.wal.append(records.collect(), done).await;
        }
        self.entries.truncate(kept);
        self.entries.append(entries);
        self.disk.is_some()
    }

    /// The commit index is not stored: a restarted node learns it from its leader.
    pub async fn save_vote(&mut self, hard_state: &HardState) {
        self.replace_vote((hard_state.term, hard_state.vote, self.vote.2)).await;
    }

    /// For a change of the members: a node that forgot two of them could form a quorum of its own.
    pub async fn save_commit(&mut self, index: u64) {
        self.replace_vote((self.vote.0, self.vote.1, self.vote.2.max(index))).await;
    }

    async fn replace_vote(&mut self, vote: (u64, u64, u64)) {
        if let (Some(disk), true) = (&self.disk, vote != self.vote) {
            disk.wal.save_vote(vote).await;
        }
        self.vote = vote;
    }

    /// Returns once all changes so far are stored.
    pub async fn stored(&self) {
        if let Some(disk) = &self.disk {
            disk.wal.stored().await;
        }
    }

    /// Replaces the state and the log with the leader's snapshot.
    pub async fn install(&mut self, snapshot: &Snapshot) {
        let replica: Replica = postcard::from_bytes(&snapshot.data)
            .unwrap_or_else(|error| fail(format!("cannot read the leader's snapshot: {error}")));
        let applied = replica.applied;
        self.stored().await;
        if let Some(disk) = &self.disk {
            disk.snapshots.save(replica.clone()).await;
        }
        self.restart_log(applied).await;
        self.shared.lock().replica = replica;
        events::snapshot_installed(applied.index);
    }

    /// Drops all but the last `trailing` applied entries. The files follow in the background, once
    /// the state is saved; in memory a snapshot is made only when a follower needs one.
    pub fn compact(&mut self, trailing: u64) {
        let view = self.shared.lock();
        let upto = view.replica.applied.index.saturating_sub(trailing);
        if upto > self.purged.index {
            let count = self.position(upto) + 1;
            self.purged = Id::of(self.entries.get(count - 1).expect("it was applied"));
            self.entries.purge(count);
        }
        if let Some(disk) = self.disk.clone() {
            let (replica, purged) = (view.replica.clone(), self.purged);
            events::snapshot(replica.applied.index);
            self.saving = Some(tokio::spawn(async move {
                disk.snapshots.save(replica).await;
                disk.purge(purged).await;
            }));
        }
    }

    /// Whether the last compaction's snapshot is still being written.
    pub fn is_saving(&self) -> bool {
        self.saving.as_ref().is_some_and(|task| !task.is_finished())
    }

    async fn restart_log(&mut self, after: Id) {
        if let Some(disk) = &self.disk {
            disk.wal.truncate(self.purged.index + 1).await;
            disk.purge(after).await;
        }
        self.entries.truncate(0);
        self.purged = after;
    }

    /// REQUIRES: `index` is after `purged`.
    fn position(&self, index: u64) -> usize {
        (index - self.purged.index - 1) as usize
    }
}

impl Storage for Store {
    fn initial_state(&self) -> raft::Result<RaftState> {
        let (term, vote, commit) = self.vote;
        let replica = &self.shared.lock().replica;
        let commit = commit.max(replica.applied.index);
        let hard_state = HardState { term, vote, commit, ..HardState::default() };
        Ok(RaftState::new(hard_state, replica.members()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _context: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.purged.index {
            return Err(StorageError::Compacted.into());
        }
        // Copies only what fits, however far behind a follower is. The first entry always does.
        let (max_size, mut size) = (max_size.into().unwrap_or(u64::MAX), 0);
        let range = self.entries.range(self.position(low)..self.position(high));
        let fitting = range.take_while(|entry| {
            size += u64::from(entry.compute_size());
            entry.index == low || size <= max_size
        });
        Ok(fitting.cloned().collect())
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        if index < self.purged.index {
            return Err(StorageError::Compacted.into());
        }
        if index == self.purged.index {
            return Ok(self.purged.term);
        }
        let entry = self.entries.get(self.position(index));
        entry.map(|entry| entry.term).ok_or(StorageError::Unavailable.into())
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.purged.index + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.purged.index + self.entries.count() as u64)
    }

    /// The state as it is now. This server's followers never request one of a certain index.
    fn snapshot(&self, _request_index: u64, _to: u64) -> raft::Result<Snapshot> {
        let replica = &self.shared.lock().replica;
        let data = postcard::to_stdvec(replica).expect("the state encodes").into();
        let mut snapshot = Snapshot { data, ..Snapshot::default() };
        let metadata = snapshot.mut_metadata();
        (metadata.term, metadata.index) = (replica.applied.term, replica.applied.index);
        metadata.set_conf_state(replica.members());
        Ok(snapshot)
    }
}
