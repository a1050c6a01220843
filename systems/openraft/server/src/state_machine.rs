// SPDX-License-Identifier: Apache-2.0
//! The replicated state, and snapshots that cost nothing until a follower needs one.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::{io, mem};

use bytes::Bytes;
use futures_util::{Stream, StreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::type_config::alias::{SnapshotMetaOf, StoredMembershipOf};
use openraft::{EntryPayload, OptionalSend, RaftSnapshotBuilder};
use raftperf_wire::checksum::hash;
use raftperf_wire::disk::{Recovered, SnapshotFile};
use raftperf_wire::{events, ApplyTime, Operation, Pacer, Status};
use serde::{Deserialize, Serialize};

use crate::types::{Applied, Command, Entry, LogId, Snapshot, TypeConfig};

type Meta = SnapshotMetaOf<TypeConfig>;
type Membership = StoredMembershipOf<TypeConfig>;

/// A set's kind in the checksum. The wire protocol has no such operation.
const SET: u64 = 0x100;

/// The 16 bytes that the first 32 letters of a text spell (docs/ADDING_A_SYSTEM.md).
fn identity_in(text: &str) -> Option<[u8; 16]> {
    let letters = text.as_bytes().get(..32)?;
    let half = |at: usize| letters[at].checked_sub(b'a').filter(|&half| half < 16);
    let mut identity = [0; 16];
    for (index, byte) in identity.iter_mut().enumerate() {
        let low = index / 8 * 16 + index % 8;
        *byte = half(low)? | half(low + 8)? << 4;
    }
    Some(identity)
}

fn is_write(entry: &Entry) -> bool {
    matches!(&entry.payload, EntryPayload::Normal(command) if !matches!(command, Command::Read))
}

/// What all replicas agree on. Snapshots store the fields in this order.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct State {
    last_applied: Option<LogId>,
    membership: Membership,
    texts: HashMap<Arc<str>, Arc<str>>,
    common: raftperf_wire::State,
}

impl State {
    pub fn last_applied(&self) -> Option<LogId> {
        self.last_applied
    }

    pub fn into_snapshot(self) -> Snapshot {
        Snapshot { meta: self.meta(), snapshot: self }
    }

    fn applied_index(&self) -> u64 {
        self.last_applied.map_or(0, |id| id.index)
    }

    fn apply(&mut self, entry: Entry) -> Applied {
        self.last_applied = Some(entry.log_id);
        match entry.payload {
            EntryPayload::Blank => Applied::default(),
            EntryPayload::Membership(membership) => {
                self.membership = Membership::new(Some(entry.log_id), membership);
                Applied::default()
            }
            EntryPayload::Normal(command) => self.execute(command),
        }
    }

    fn execute(&mut self, command: Command) -> Applied {
        let operation = match command {
            Command::Append { payload } => Operation::Append { payload },
            Command::CompareAndSet { key, expected, desired } => {
                Operation::CompareAndSet { key, expected, desired }
            }
            Command::Read => Operation::Read,
            Command::Put { key, value } => Operation::Put { key, value },
            Command::Set { key, value } => {
                let mix = hash(hash(SET, key.as_bytes()), value.as_bytes());
                self.common.count_identified(&identity_in(&value).unwrap_or_default(), mix);
                self.texts.insert(key, value.clone());
                return Applied { value: Some(value), compared: None };
            }
        };
        Applied { value: None, compared: self.common.apply(&operation) }
    }

    fn meta(&self) -> Meta {
        Meta { last_log_id: self.last_applied, last_membership: self.membership.clone() }
    }
}

/// A handle; its clones are the same replica.
#[derive(Clone)]
pub struct StateMachine {
    state: Arc<Mutex<State>>,
    file: Option<SnapshotFile<TypeConfig>>,
    pub apply_time: Arc<ApplyTime>,
}

impl StateMachine {
    /// Takes the snapshot out of `recovered`.
    pub fn recover(recovered: &mut Recovered<TypeConfig>, apply_time: Arc<ApplyTime>) -> Self {
        Self {
            state: Arc::new(Mutex::new(mem::take(&mut recovered.snapshot))),
            file: recovered.disk.as_ref().map(|disk| disk.snapshots.clone()),
            apply_time,
        }
    }

    /// Only the fields that say how far this replica has come.
    pub fn status(&self) -> Status {
        let state = self.state();
        Status {
            applied_index: state.applied_index(),
            operation_count: state.common.operation_count,
            checksum: state.common.checksum,
            ..Status::default()
        }
    }

    /// What this replica holds, which may be behind the leader's.
    pub fn text(&self, key: &str) -> Option<Arc<str>> {
        self.state().texts.get(key).cloned()
    }

    /// Likewise; 0 for a key that was never written.
    pub fn value(&self, key: u64) -> u64 {
        self.state().common.value(key)
    }

    /// Likewise; empty for a key that was never put.
    pub fn stored_value(&self, key: u64) -> Bytes {
        self.state().common.stored_value(key)
    }

    pub fn applied_writes(&self, stream: u64, from: u64) -> Vec<u64> {
        self.state().common.applied_writes(stream, from)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("nobody panics with the state in hand")
    }
}

impl RaftSnapshotBuilder<TypeConfig> for StateMachine {
    type SnapshotData = State;

    /// Without a file this only marks how far the log may be purged: a follower that needs a
    /// snapshot gets the state as it is by then (`get_current_snapshot`).
    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let meta = self.state().meta();
        if let Some(file) = &self.file {
            let state = self.state().clone();
            events::snapshot(state.applied_index());
            file.save(state).await;
        }
        Ok(Snapshot { meta, snapshot: State::default() })
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = State;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, Membership)> {
        let state = self.state();
        Ok((state.last_applied, state.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let mut pacer = Pacer::new(self.apply_time.clone());
        while let Some((entry, responder)) = entries.next().await.transpose()? {
            if is_write(&entry) && pacer.begin() {
                pacer.wait().await;
            }
            let applied = self.state().apply(entry);
            if let Some(responder) = responder {
                responder.send(applied);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, _meta: &Meta, state: State) -> io::Result<()> {
        if let Some(file) = &self.file {
            file.save(state.clone()).await;
        }
        events::snapshot_installed(state.applied_index());
        *self.state() = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        let state = self.state();
        Ok(state.last_applied.map(|_| state.clone().into_snapshot()))
    }
}
