// SPDX-License-Identifier: Apache-2.0
//! The replicated state, and snapshots that cost nothing until a follower needs one.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::storage::{RaftStateMachine, Snapshot};
use openraft::{
    BasicNode, EntryPayload, OptionalSend, RaftSnapshotBuilder, SnapshotMeta, StorageIOError,
    StoredMembership,
};
use serde::{Deserialize, Serialize};

use crate::checksum;
use crate::disk::SnapshotFile;
use crate::types::{Applied, Command, Compared, Entry, LogId, NodeId, StorageError, TypeConfig};

type Meta = SnapshotMeta<NodeId, BasicNode>;
type Membership = StoredMembership<NodeId, BasicNode>;

/// What all replicas agree on.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct State {
    last_applied: Option<LogId>,
    membership: Membership,
    texts: HashMap<Arc<str>, Arc<str>>,
    numbers: HashMap<u64, u64>,
    /// Clients' writes applied, mismatches included.
    operation_count: u64,
    /// Equal on replicas that applied the same operations (wire/SPEC.md, section 5).
    checksum: u64,
}

/// How far a replica has come.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Progress {
    pub applied_index: u64,
    pub operation_count: u64,
    pub checksum: u64,
}

impl State {
    pub fn last_applied(&self) -> Option<LogId> {
        self.last_applied
    }

    fn apply(&mut self, entry: Entry) -> Applied {
        self.last_applied = Some(entry.log_id);
        match entry.payload {
            EntryPayload::Blank => Applied::default(),
            EntryPayload::Membership(membership) => {
                self.membership = StoredMembership::new(Some(entry.log_id), membership);
                Applied::default()
            }
            EntryPayload::Normal(command) => self.execute(&command),
        }
    }

    fn execute(&mut self, command: &Command) -> Applied {
        let applied = match command {
            Command::Group(commands) => {
                let group = commands.iter().map(|command| self.execute(command)).collect();
                return Applied { group, ..Applied::default() };
            }
            Command::Append { .. } => Applied::default(),
            Command::Set { key, value } => {
                self.texts.insert(key.clone(), value.clone());
                Applied { value: Some(value.clone()), ..Applied::default() }
            }
            Command::CompareAndSet { key, expected, desired } => {
                let number = self.numbers.entry(*key).or_default();
                let is_equal = number == expected;
                if is_equal {
                    *number = *desired;
                }
                let compared = Some(Compared { value: *number, is_equal });
                Applied { compared, ..Applied::default() }
            }
        };
        self.operation_count += 1;
        self.checksum = self.checksum.wrapping_add(checksum::mix(command, &applied));
        applied
    }

    fn meta(&self) -> Meta {
        Meta {
            last_log_id: self.last_applied,
            last_membership: self.membership.clone(),
            snapshot_id: self.last_applied.map_or("empty".to_owned(), |id| id.to_string()),
        }
    }
}

/// A handle; its clones are the same replica.
#[derive(Clone, Default)]
pub struct StateMachine {
    state: Arc<Mutex<State>>,
    file: Option<SnapshotFile>,
}

impl StateMachine {
    pub fn recover(state: State, file: SnapshotFile) -> Self {
        Self { state: Arc::new(Mutex::new(state)), file: Some(file) }
    }

    pub fn progress(&self) -> Progress {
        let state = self.state();
        Progress {
            applied_index: state.last_applied.map_or(0, |id| id.index),
            operation_count: state.operation_count,
            checksum: state.checksum,
        }
    }

    /// What this replica holds, which may be behind the leader's.
    pub fn text(&self, key: &str) -> Option<Arc<str>> {
        self.state().texts.get(key).cloned()
    }

    /// Likewise; 0 for a key that was never written.
    pub fn number(&self, key: u64) -> u64 {
        self.state().numbers.get(&key).copied().unwrap_or_default()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("nobody panics with the state in hand")
    }
}

impl RaftSnapshotBuilder<TypeConfig> for StateMachine {
    /// Without a file this only marks how far the log may be purged: a follower that needs a
    /// snapshot gets the state as it is by then (`get_current_snapshot`).
    async fn build_snapshot(&mut self) -> Result<Snapshot<TypeConfig>, StorageError> {
        let meta = self.state().meta();
        if let Some(file) = &self.file {
            let state = self.state().clone();
            file.save(state).await.map_err(|error| StorageIOError::write_snapshot(None, &error))?;
        }
        Ok(Snapshot { meta, snapshot: Box::default() })
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, Membership), StorageError> {
        let state = self.state();
        Ok((state.last_applied, state.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<Applied>, StorageError>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut state = self.state();
        Ok(entries.into_iter().map(|entry| state.apply(entry)).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<State>, StorageError> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        _meta: &Meta,
        snapshot: Box<State>,
    ) -> Result<(), StorageError> {
        if let Some(file) = &self.file {
            let state = State::clone(&snapshot);
            file.save(state).await.map_err(|error| StorageIOError::write_snapshot(None, &error))?;
        }
        *self.state() = *snapshot;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<TypeConfig>>, StorageError> {
        let state = self.state();
        Ok(state
            .last_applied
            .map(|_| Snapshot { meta: state.meta(), snapshot: Box::new(state.clone()) }))
    }
}
