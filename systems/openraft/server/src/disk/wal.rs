// SPDX-License-Identifier: Apache-2.0
//! The write-ahead log of entries and votes, on the raft-log crate. It is read only at startup.

use std::io::{self, Read, Write};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use openraft::Vote;
use raft_log::api::raft_log_writer::RaftLogWriter;
use raft_log::codeq::{Decode, Encode};
use raft_log::{Callback, Config, RaftLog, Types};
use serde::de::DeserializeOwned;
use serde::Serialize;
use tokio::sync::{oneshot, watch};

use crate::options::Durability;
use crate::types::{Entry, LogId, NodeId};

const CHUNK_BYTES: usize = 64 << 20;

pub struct Wal {
    log: Mutex<RaftLog<Records>>,
    durability: Durability,
    snapshot: watch::Receiver<Option<LogId>>,
}

impl Wal {
    /// `snapshot` is the last entry that the snapshot on disk covers.
    pub fn open(
        directory: &Path,
        durability: Durability,
        snapshot: watch::Receiver<Option<LogId>>,
    ) -> io::Result<Self> {
        let mut config = Config::new(directory.display());
        config.log_cache_max_items = Some(0);
        config.wal.chunk_max_size = Some(CHUNK_BYTES);
        // openraft 0.9 has one flush in flight, so waiting for another would only add latency.
        config.wal.flush_batch_wait = Some(Duration::ZERO);
        let wal = Self { log: Mutex::new(RaftLog::open(Arc::new(config))?), durability, snapshot };
        if wal.purged() > *wal.snapshot.borrow() {
            return Err(io::Error::other("the snapshot is missing or older than the log"));
        }
        Ok(wal)
    }

    pub fn vote(&self) -> Option<Vote<NodeId>> {
        self.log().log_state().vote().map(|vote| vote.0)
    }

    pub fn purged(&self) -> Option<LogId> {
        self.log().log_state().purged().map(|id| id.0)
    }

    pub fn entries(&self) -> io::Result<Vec<Entry>> {
        self.log().read(0, u64::MAX).map(|record| record.map(|(_, entry)| entry.0)).collect()
    }

    pub async fn save_vote(&self, vote: Vote<NodeId>) -> io::Result<()> {
        self.log().save_vote(Postcard(vote))?;
        self.flush(Durability::Fsync).await
    }

    pub async fn append(&self, entries: &[Entry]) -> io::Result<()> {
        self.log().append(
            entries.iter().map(|entry| (Postcard(entry.log_id), Postcard(entry.clone()))),
        )?;
        self.flush(self.durability).await
    }

    pub async fn truncate(&self, since: LogId) -> io::Result<()> {
        self.log().truncate(since.index)?;
        self.flush(Durability::Fsync).await
    }

    pub async fn purge(&self, upto: LogId) -> io::Result<()> {
        // openraft purges without waiting for a received snapshot to be installed.
        let mut snapshot = self.snapshot.clone();
        snapshot.wait_for(|saved| *saved >= Some(upto)).await.map_err(io::Error::other)?;
        let mut log = self.log();
        let size = log.on_disk_size();
        log.purge(Postcard(upto))?;
        // raft-log deletes a chunk only after a sync. A purge that is lost is simply repeated.
        let frees_a_chunk = log.on_disk_size() < size;
        log.flush(frees_a_chunk, None)
    }

    async fn flush(&self, durability: Durability) -> io::Result<()> {
        let (sender, flushed) = oneshot::channel();
        self.log().flush(durability == Durability::Fsync, Some(Flushed(sender)))?;
        flushed.await.map_err(io::Error::other)?
    }

    fn log(&self) -> MutexGuard<'_, RaftLog<Records>> {
        self.log.lock().expect("a panic aborts the process")
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Records;

impl Types for Records {
    type LogId = Postcard<LogId>;
    type LogPayload = Postcard<Entry>;
    type Vote = Postcard<Vote<NodeId>>;
    type Callback = Flushed;
    type UserData = Postcard<()>;

    fn log_index(id: &Self::LogId) -> u64 {
        id.0.index
    }

    /// For the cache, whose entries share their payloads with the log in memory.
    fn payload_size(entry: &Self::LogPayload) -> u64 {
        size_of_val(entry) as u64
    }
}

struct Flushed(oneshot::Sender<io::Result<()>>);

impl Callback for Flushed {
    fn send(self, result: io::Result<()>) {
        let _ = self.0.send(result); // The node may be shutting down.
    }
}

/// A value stored as its length and its postcard encoding.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Postcard<T>(T);

impl<T: Serialize> Encode for Postcard<T> {
    fn encode<W: Write>(&self, writer: W) -> io::Result<usize> {
        postcard::to_stdvec(&self.0).map_err(io::Error::other)?.encode(writer)
    }
}

impl<T: DeserializeOwned> Decode for Postcard<T> {
    fn decode<R: Read>(reader: R) -> io::Result<Self> {
        let value = postcard::from_bytes(&Vec::<u8>::decode(reader)?);
        value.map(Self).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
    }
}

#[cfg(test)]
mod tests {
    use openraft::{CommittedLeaderId, EntryPayload};

    use super::*;

    fn entry(term: u64, index: u64) -> Entry {
        let log_id = LogId::new(CommittedLeaderId::new(term, 0), index);
        Entry { log_id, payload: EntryPayload::Blank }
    }

    #[tokio::test]
    async fn recovers_the_vote_a_truncation_and_a_purge() -> io::Result<()> {
        let directory = tempfile::tempdir()?;
        let (saved, snapshot) = watch::channel(None);
        let open = || Wal::open(directory.path(), Durability::Fsync, snapshot.clone());
        let first = entry(1, 0).log_id;
        let wal = open()?;
        wal.append(&[entry(1, 0), entry(1, 1), entry(1, 2), entry(1, 3)]).await?;
        let early = tokio::time::timeout(Duration::ZERO, wal.purge(first)).await;
        assert!(early.is_err(), "purged before the snapshot was saved");
        saved.send_replace(Some(first));
        wal.purge(first).await?;
        wal.save_vote(Vote::new(2, 1)).await?;
        wal.truncate(entry(1, 2).log_id).await?;
        wal.append(&[entry(2, 2)]).await?;
        drop(wal);

        let wal = open()?;
        assert_eq!((wal.vote(), wal.purged()), (Some(Vote::new(2, 1)), Some(first)));
        let ids: Vec<LogId> = wal.entries()?.iter().map(|entry| entry.log_id).collect();
        assert_eq!(ids, [entry(1, 1).log_id, entry(2, 2).log_id]);
        Ok(())
    }

    #[tokio::test]
    async fn only_fsync_syncs_an_append() -> io::Result<()> {
        for (durability, syncs) in [(Durability::Fsync, 1), (Durability::PageCache, 0)] {
            let directory = tempfile::tempdir()?;
            let wal = Wal::open(directory.path(), durability, watch::channel(None).1)?;
            wal.append(&[entry(1, 0), entry(1, 1)]).await?;
            wal.log().wait_worker_idle()?;
            assert_eq!(wal.log().stat().flush_metrics.sync_batch_count, syncs);
        }
        Ok(())
    }
}
