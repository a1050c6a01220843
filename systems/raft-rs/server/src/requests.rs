// SPDX-License-Identifier: Apache-2.0
//! The clients that wait for a write or a read, which raft-rs leaves to its user.

use std::collections::VecDeque;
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

/// The client of a read. Dropping it says that this node does not lead.
pub type Reader = oneshot::Sender<()>;

/// Reads, in rounds that each share one `ReadIndex`.
#[derive(Default)]
pub struct Reads {
    new: Vec<Reader>,
    rounds: VecDeque<Round>,
    last_round: u64,
}

struct Round {
    context: [u8; 8],
    /// Known once a quorum has confirmed the leader.
    index: Option<u64>,
    readers: Vec<Reader>,
}

impl Reads {
    pub fn add(&mut self, reader: Reader) {
        self.new.push(reader);
    }

    /// Makes a round of the new reads, if there are any, and returns its context.
    pub fn start_round(&mut self) -> Option<Vec<u8>> {
        if self.new.is_empty() {
            return None;
        }
        self.last_round += 1;
        let context = self.last_round.to_le_bytes();
        self.rounds.push_back(Round { context, index: None, readers: mem::take(&mut self.new) });
        Some(context.into())
    }

    pub fn confirmed(&mut self, context: &[u8], index: u64) {
        if let Some(round) = self.rounds.iter_mut().find(|round| round.context == context) {
            round.index = Some(index);
        }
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
