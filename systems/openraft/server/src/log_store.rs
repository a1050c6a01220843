// SPDX-License-Identifier: Apache-2.0
//! The log in memory, written through to a write-ahead log if the node has one.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{EntryPayload, LogIdOptionExt, LogState, OptionalSend, RaftLogReader};
use raftperf_wire::disk::{Disk, Recovered};
use raftperf_wire::Entries;

use crate::types::{Entry, LogId, TypeConfig, Vote};

const MESSAGE_BYTES: usize = 1 << 20;

/// A handle; its clones are the same log.
#[derive(Clone)]
pub struct LogStore {
    log: Arc<Mutex<Log>>,
    disk: Option<Disk<TypeConfig>>,
}

struct Log {
    vote: Option<Vote>,
    purged: Option<LogId>,
    /// Without a gap, from the one after `purged`.
    entries: Entries<Entry>,
}

impl LogStore {
    pub fn recover(recovered: Recovered<TypeConfig>) -> Self {
        let Recovered { disk, vote, purged, entries, .. } = recovered;
        let entries = entries.into_iter().map(|(_, entry)| entry).collect();
        Self { log: Arc::new(Mutex::new(Log { vote, purged, entries })), disk }
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        self.log.lock().expect("nobody panics with the log in hand")
    }
}

impl Log {
    /// Position of the entry at `index`, or of the nearest one that is there.
    fn position(&self, index: u64) -> usize {
        (index.saturating_sub(self.purged.next_index()) as usize).min(self.entries.count())
    }
}

impl RaftLogReader<TypeConfig> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<Entry>> {
        let log = self.log();
        let start = match range.start_bound() {
            Bound::Included(index) => log.position(*index),
            Bound::Excluded(index) => log.position(index + 1),
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(index) => log.position(index + 1),
            Bound::Excluded(index) => log.position(*index),
            Bound::Unbounded => log.entries.count(),
        };
        Ok(log.entries.range(start..end.max(start)).cloned().collect())
    }

    /// openraft limits a message only by its number of entries.
    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        let mut entries = self.try_get_log_entries(start..end).await?;
        let mut bytes = 0;
        let last = entries.iter().position(|entry| {
            if let EntryPayload::Normal(command) = &entry.payload {
                bytes += command.size();
            }
            bytes >= MESSAGE_BYTES
        });
        entries.truncate(last.map_or(entries.len(), |last| last + 1));
        Ok(entries)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.log().vote)
    }
}

impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let log = self.log();
        Ok(LogState {
            last_purged_log_id: log.purged,
            last_log_id: log.entries.last().map(|entry| entry.log_id).or(log.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        if let Some(disk) = &self.disk {
            disk.wal.save_vote(*vote).await;
            disk.wal.stored().await;
        }
        self.log().vote = Some(*vote);
        Ok(())
    }

    /// Returns before the flush, so that the leader replicates meanwhile.
    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let flushed = move || callback.io_completed(Ok(()));
        if let Some(disk) = &self.disk {
            let records: Vec<_> = entries.into_iter().map(|entry| (entry.log_id, entry)).collect();
            self.log().entries.append(records.iter().map(|(_, entry)| entry.clone()));
            disk.wal.append(records, flushed).await;
        } else {
            self.log().entries.append(entries);
            flushed();
        }
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        if let Some(disk) = &self.disk {
            disk.wal.truncate(last.next_index()).await;
            disk.wal.stored().await;
        }
        let mut log = self.log();
        let position = log.position(last.next_index());
        log.entries.truncate(position);
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        if let Some(disk) = &self.disk {
            disk.purge(upto).await;
        }
        let mut log = self.log();
        let position = log.position(upto.index + 1);
        log.entries.purge(position);
        log.purged = Some(upto);
        Ok(())
    }
}
