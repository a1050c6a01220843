// SPDX-License-Identifier: Apache-2.0
//! The clients that wait for a write or a read, which raft-rs leaves to its user.

use std::collections::VecDeque;
use std::hash::{BuildHasher, RandomState};
use std::mem;

use raftperf_wire::{Compared, Refusal, Written};
use tokio::sync::{oneshot, OwnedSemaphorePermit};

use crate::storage::Id;

/// The client of a write. Dropping it reports an unknown outcome.
pub struct Writer {
    pub client: oneshot::Sender<Written>,
    pub _room: OwnedSemaphorePermit,
}

impl Writer {
    pub fn end(self, written: Written) {
        let _ = self.client.send(written); // The client may be gone.
    }
}

/// Writes that this node has put into its log, oldest first.
#[derive(Default)]
pub struct Writes(VecDeque<(Id, Writer)>);

impl Writes {
    /// `writers` have consecutive entries from `first` on.
    pub fn add(&mut self, first: Id, writers: impl Iterator<Item = Writer>) {
        self.0.extend((first.index..).map(|index| Id { index, ..first }).zip(writers));
    }

    /// Call it for every applied entry. Terms never fall along the log, so a write of an earlier
    /// term that is not applied by now never will be.
    pub fn applied(&mut self, entry: Id, compared: Option<Compared>) {
        while self.0.front().is_some_and(|(id, _)| id.term < entry.term || *id == entry) {
            let (id, writer) = self.0.pop_front().expect("there is a front");
            writer.end(if id == entry {
                Written::Applied { index: id.index, compared }
            } else {
                Written::Refused(Refusal::NotLeader(None))
            });
        }
    }

    /// Closes the connections of all: their outcome cannot be known here.
    pub fn abandon(&mut self) {
        self.0.clear();
    }
}

/// The client of a read. Dropping it sends the client to the leader.
pub type Reader = oneshot::Sender<()>;

/// Reads, in rounds that each share one `ReadIndex`.
pub struct Reads {
    new: Vec<Reader>,
    rounds: VecDeque<Round>,
    /// The leader tells rounds apart only by their context, so those of other nodes and of this
    /// one's earlier processes must differ. The upper half is random.
    last_context: u128,
}

struct Round {
    context: [u8; 16],
    ticks: usize,
    /// Known once a quorum has confirmed the leader.
    index: Option<u64>,
    readers: Vec<Reader>,
}

impl Reads {
    pub fn new() -> Self {
        let last_context = u128::from(RandomState::new().hash_one(())) << 64;
        Self { new: Vec::new(), rounds: VecDeque::new(), last_context }
    }

    pub fn add(&mut self, reader: Reader) {
        self.new.push(reader);
    }

    /// Makes a round of the new reads, if there are any, and returns its context.
    pub fn start_round(&mut self) -> Option<Vec<u8>> {
        if self.new.is_empty() {
            return None;
        }
        self.last_context += 1;
        let (context, readers) = (self.last_context.to_le_bytes(), mem::take(&mut self.new));
        self.rounds.push_back(Round { context, ticks: 0, index: None, readers });
        Some(context.into())
    }

    /// The index also holds for earlier rounds, whose messages a follower may have lost.
    pub fn confirmed(&mut self, context: &[u8], index: u64) {
        if let Some(last) = self.rounds.iter().position(|round| round.context == context) {
            let open =
                self.rounds.range_mut(..=last).rev().take_while(|round| round.index.is_none());
            open.for_each(|round| round.index = Some(index));
        }
    }

    /// Refuses the rounds that have seen more than `ticks_max` calls.
    pub fn tick(&mut self, ticks_max: usize) {
        self.rounds.retain_mut(|round| {
            round.ticks += 1;
            round.ticks <= ticks_max
        });
    }

    pub fn applied(&mut self, applied: u64) {
        while self.rounds.front().and_then(|round| round.index).is_some_and(|at| at <= applied) {
            for reader in self.rounds.pop_front().expect("there is a front").readers {
                let _ = reader.send(()); // The client may be gone.
            }
        }
    }

    pub fn refuse(&mut self) {
        self.new.clear();
        self.rounds.clear();
    }
}
