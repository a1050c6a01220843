// SPDX-License-Identifier: Apache-2.0
//! The log in memory, written through to a write-ahead log if the node has one.

use std::collections::VecDeque;
use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{EntryPayload, LogState, OptionalSend, RaftLogReader, StorageIOError, Vote};

use crate::disk::Wal;
use crate::types::{Entry, LogId, NodeId, StorageError, TypeConfig};

const MESSAGE_BYTES: usize = 1 << 20;

/// A handle; its clones are the same log.
#[derive(Clone, Default)]
pub struct LogStore(Arc<Shared>);

#[derive(Default)]
struct Shared {
    log: Mutex<Log>,
    wal: Option<Wal>,
    committed: AtomicU64,
    truncations: AtomicU64,
}

#[derive(Default)]
struct Log {
    vote: Option<Vote<NodeId>>,
    purged: Option<LogId>,
    /// Without a gap, from the one after `purged`.
    entries: VecDeque<Entry>,
}

impl LogStore {
    pub fn recover(wal: Wal, node: NodeId) -> io::Result<Self> {
        // A former leader must win a new election. openraft would let it resume its term with
        // the commit index of its snapshot, from which it could serve stale reads.
        let vote = wal.vote().map(|vote| Vote {
            committed: vote.committed && vote.leader_id.node_id != node,
            ..vote
        });
        let log = Mutex::new(Log { vote, purged: wal.purged(), entries: wal.entries()?.into() });
        Ok(Self(Arc::new(Shared { log, wal: Some(wal), ..Shared::default() })))
    }

    /// Index of the last entry known to be committed; 0 if none is.
    pub fn committed(&self) -> u64 {
        self.0.committed.load(Ordering::Acquire)
    }

    /// How often entries were taken back. openraft refuses the writes of such entries as it
    /// refuses those that it never took, but another node may still hold and commit them: who
    /// proposed before and is refused after a truncation knows nothing.
    pub fn truncations(&self) -> u64 {
        self.0.truncations.load(Ordering::Acquire)
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        self.0.log.lock().expect("nobody panics with the log in hand")
    }
}

impl Log {
    fn first_index(&self) -> u64 {
        self.purged.map_or(0, |id| id.index + 1)
    }

    /// Position of the entry at `index`, or of the nearest one that is there.
    fn position(&self, index: u64) -> usize {
        (index.saturating_sub(self.first_index()) as usize).min(self.entries.len())
    }
}

impl RaftLogReader<TypeConfig> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<Entry>, StorageError> {
        let log = self.log();
        let start = match range.start_bound() {
            Bound::Included(index) => log.position(*index),
            Bound::Excluded(index) => log.position(index + 1),
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(index) => log.position(index + 1),
            Bound::Excluded(index) => log.position(*index),
            Bound::Unbounded => log.entries.len(),
        };
        Ok(log.entries.range(start..end.max(start)).cloned().collect())
    }

    /// Groups make entries large, and a follower must store a message within one heartbeat.
    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> Result<Vec<Entry>, StorageError> {
        let mut entries = self.try_get_log_entries(start..end).await?;
        if self.0.wal.is_some() {
            let mut bytes = 0;
            let last = entries.iter().position(|entry| {
                if let EntryPayload::Normal(command) = &entry.payload {
                    bytes += command.size();
                }
                bytes >= MESSAGE_BYTES
            });
            entries.truncate(last.map_or(entries.len(), |last| last + 1));
        }
        Ok(entries)
    }
}

impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<TypeConfig>, StorageError> {
        let log = self.log();
        Ok(LogState {
            last_purged_log_id: log.purged,
            last_log_id: log.entries.back().map(|entry| entry.log_id).or(log.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<NodeId>) -> Result<(), StorageError> {
        if let Some(wal) = &self.0.wal {
            wal.save_vote(*vote).await.map_err(|error| StorageIOError::write_vote(&error))?;
        }
        self.log().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<NodeId>>, StorageError> {
        Ok(self.log().vote)
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), StorageError> {
        self.0.committed.store(committed.map_or(0, |id| id.index), Ordering::Release);
        Ok(())
    }

    async fn append<I>(
        &mut self,
        entries: I,
        callback: LogFlushed<TypeConfig>,
    ) -> Result<(), StorageError>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        if let Some(wal) = &self.0.wal {
            let entries: Vec<Entry> = entries.into_iter().collect();
            wal.append(&entries).await.map_err(|error| StorageIOError::write_logs(&error))?;
            self.log().entries.extend(entries);
        } else {
            self.log().entries.extend(entries);
        }
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, since: LogId) -> Result<(), StorageError> {
        if let Some(wal) = &self.0.wal {
            wal.truncate(since).await.map_err(|error| StorageIOError::write_logs(&error))?;
        }
        let mut log = self.log();
        let position = log.position(since.index);
        log.entries.truncate(position);
        self.0.truncations.fetch_add(1, Ordering::AcqRel);
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> Result<(), StorageError> {
        if let Some(wal) = &self.0.wal {
            wal.purge(upto).await.map_err(|error| StorageIOError::write_logs(&error))?;
        }
        let mut log = self.log();
        let position = log.position(upto.index + 1);
        log.entries.drain(..position);
        log.purged = Some(upto);
        Ok(())
    }
}
