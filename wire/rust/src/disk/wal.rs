// SPDX-License-Identifier: Apache-2.0
//! The write-ahead log of entries and votes, on the raft-log crate. It is read only at startup.
//!
//! One flush is in flight, on raft-log's thread, and the changes that arrive meanwhile share the
//! next one. raft-log's own group commit would make a lone write wait for a timer.

use std::collections::VecDeque;
use std::io::{self, Read, Write};
use std::marker::PhantomData;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use raft_log::api::raft_log_writer::RaftLogWriter;
use raft_log::codeq::{Decode, Encode, Span};
use raft_log::{Callback, Config, RaftLog, Types};
use serde::de::DeserializeOwned;
use serde::Serialize;
use tokio::sync::{mpsc, oneshot};

use super::recovery::{recover, SyncMark};
use super::Format;
use crate::{fail, Durability};

const CHUNK_BYTES: usize = 64 << 20;
const CHUNK_RECORDS: usize = 32 << 10;
/// raft-log keeps the entries of the open chunk in any case. With a smaller cache it would free
/// them in one pause when the chunk is closed.
const CACHED_RECORDS: usize = CHUNK_RECORDS + (4 << 10);
/// Entries that one flush purges. raft-log frees its index of them in the call.
const PURGE_STEP: u64 = 1 << 10;
/// Changes in the queue above which a caller waits.
const QUEUE_MAX: usize = 1 << 16;

type Done = Box<dyn FnOnce() + Send>;

enum Change<F: Format> {
    Append(Vec<(F::Id, F::Entry)>, Done),
    Vote(F::Vote),
    Truncate(u64),
    Purge(F::Id),
}

/// Queues changes, which reach the file in the order of the calls. Votes and truncations are
/// synced in every class. A handle: its clones are the same log.
#[derive(Clone)]
pub struct Wal<F: Format>(mpsc::Sender<Change<F>>);

impl<F: Format> Wal<F> {
    /// Calls `done` once these entries, if any, and all earlier changes are stored.
    pub async fn append(
        &self,
        entries: Vec<(F::Id, F::Entry)>,
        done: impl FnOnce() + Send + 'static,
    ) {
        self.queue(Change::Append(entries, Box::new(done))).await;
    }

    pub async fn save_vote(&self, vote: F::Vote) {
        self.queue(Change::Vote(vote)).await;
    }

    /// Drops the entries from index `since` on.
    pub async fn truncate(&self, since: u64) {
        self.queue(Change::Truncate(since)).await;
    }

    /// Returns once all earlier changes are stored.
    pub async fn stored(&self) {
        let (sender, stored) = oneshot::channel();
        self.append(Vec::new(), move || _ = sender.send(())).await;
        if stored.await.is_err() {
            std::future::pending().await // The process is ending.
        }
    }

    pub(super) async fn purge(&self, upto: F::Id) {
        self.queue(Change::Purge(upto)).await;
    }

    async fn queue(&self, change: Change<F>) {
        let _ = self.0.send(change).await; // Fails only while the process ends.
    }
}

/// The files, owned by the task that empties the queue.
pub(super) struct Log<F: Format> {
    files: RaftLog<Records<F>>,
    durability: Durability,
    group_max: usize,
    group: Group,
    /// The offset at which the last change ends.
    end: u64,
    /// Every `PURGE_STEP`th entry that was appended and is not purged.
    marks: VecDeque<F::Id>,
    /// The end of a purge that is under way.
    purging: Option<F::Id>,
}

/// What the next flush carries.
#[derive(Default)]
struct Group {
    entries: usize,
    needs_sync: bool,
    done: Vec<Done>,
}

impl<F: Format> Log<F> {
    pub fn open(directory: &Path, durability: Durability, group_max: usize) -> io::Result<Self> {
        let mut config = Config::new(directory.display());
        config.log_cache_max_items = Some(CACHED_RECORDS);
        config.wal.chunk_max_size = Some(CHUNK_BYTES);
        config.wal.chunk_max_records = Some(CHUNK_RECORDS);
        config.wal.flush_batch_wait = Some(Duration::ZERO);
        config.wal.truncate_incomplete_record = Some(false);
        recover::<Records<F>>(&config.wal)?;
        let files = RaftLog::open(Arc::new(config))?;
        Ok(Self {
            files,
            durability,
            group_max,
            group: Group::default(),
            end: 0,
            marks: VecDeque::new(),
            purging: None,
        })
    }

    pub fn vote(&self) -> Option<F::Vote> {
        self.files.log_state().vote().map(|vote| vote.0.clone())
    }

    pub fn purged(&self) -> Option<F::Id> {
        self.files.log_state().purged().map(|id| id.0.clone())
    }

    pub fn entries(&self) -> io::Result<Vec<(F::Id, F::Entry)>> {
        let records = self.files.read(0, u64::MAX);
        records.map(|record| record.map(|(id, entry)| (id.0, entry.0))).collect()
    }

    pub fn start(mut self) -> Wal<F> {
        let (sender, queue) = mpsc::channel(QUEUE_MAX);
        tokio::spawn(async move {
            if let Err(error) = self.store(queue).await {
                fail(format!("cannot write the log: {error}"));
            }
        });
        Wal(sender)
    }

    async fn store(&mut self, mut queue: mpsc::Receiver<Change<F>>) -> io::Result<()> {
        let mut changes = Vec::new();
        while queue.recv_many(&mut changes, QUEUE_MAX).await > 0 {
            for change in changes.drain(..) {
                self.add(change).await?;
            }
            self.continue_purge()?;
            self.flush().await?;
        }
        Ok(())
    }

    fn continue_purge(&mut self) -> io::Result<()> {
        let Some(end) = &self.purging else { return Ok(()) };
        let has_more = self.marks.front().is_some_and(|mark| mark < end);
        let upto = if has_more { self.marks.pop_front() } else { self.purging.take() };
        let size = self.files.on_disk_size();
        self.end = self.files.purge(Postcard(upto.expect("both are there")))?.end().0;
        // raft-log deletes a chunk only after a sync. A purge that is lost is repeated.
        self.group.needs_sync |= self.files.on_disk_size() < size;
        Ok(())
    }

    async fn add(&mut self, change: Change<F>) -> io::Result<()> {
        match change {
            Change::Append(entries, done) => {
                for (id, entry) in entries {
                    if self.group.entries == self.group_max {
                        self.flush().await?;
                    }
                    if F::index(&id) % PURGE_STEP == PURGE_STEP - 1 {
                        self.marks.push_back(id.clone());
                    }
                    self.end = self.files.append([(Postcard(id), Postcard(entry))])?.end().0;
                    self.group.entries += 1;
                    self.group.needs_sync |= self.durability == Durability::Fsync;
                }
                self.group.done.push(done);
            }
            Change::Vote(vote) => {
                self.end = self.files.save_vote(Postcard(vote))?.end().0;
                self.group.needs_sync = true;
            }
            Change::Truncate(since) => {
                self.end = self.files.truncate(since)?.end().0;
                self.marks.retain(|mark| F::index(mark) < since);
                self.group.needs_sync = true;
            }
            Change::Purge(upto) => {
                // After a snapshot from the leader, the next entry must follow `upto` at once.
                if self.files.log_state().last().is_none_or(|last| last.0 <= upto) {
                    self.marks.clear();
                }
                self.purging = self.purging.take().max(Some(upto));
                self.continue_purge()?;
            }
        }
        Ok(())
    }

    async fn flush(&mut self) -> io::Result<()> {
        let group = std::mem::take(&mut self.group);
        let (sender, flushed) = oneshot::channel();
        self.files.flush(group.needs_sync, Some(Flushed(sender)))?;
        flushed.await.map_err(io::Error::other)??;
        group.done.into_iter().for_each(|done| done());
        if group.needs_sync {
            // It reaches the file with the next flush, and costs no write of its own.
            self.files.save_user_data(Some(Postcard(SyncMark::new(self.end))))?;
        }
        Ok(())
    }

    /// Stores `appends`, all queued at once, and returns the number of syncs.
    #[cfg(test)]
    pub async fn count_syncs(mut self, appends: Vec<(F::Id, F::Entry)>) -> u64 {
        let (sender, queue) = mpsc::channel(QUEUE_MAX);
        for entry in appends {
            Wal::<F>(sender.clone()).append(vec![entry], || {}).await;
        }
        drop(sender);
        self.store(queue).await.unwrap();
        self.files.wait_worker_idle().unwrap();
        self.files.stat().flush_metrics.sync_batch_count
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Records<F>(PhantomData<F>);

impl<F: Format> Types for Records<F> {
    type LogId = Postcard<F::Id>;
    type LogPayload = Postcard<F::Entry>;
    type Vote = Postcard<F::Vote>;
    type Callback = Flushed;
    type UserData = Postcard<SyncMark>;

    fn log_index(id: &Self::LogId) -> u64 {
        F::index(&id.0)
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
