// SPDX-License-Identifier: Apache-2.0
//! What this server puts into openraft: its commands, their results, its state.

use std::fmt;
use std::sync::Arc;

use bytes::Bytes;
use openraft::type_config::alias::{EntryOf, LogIdOf, SnapshotOf, VoteOf};
use raftperf_wire::disk::Format;
use raftperf_wire::{Compared, Operation};
use serde::{Deserialize, Serialize};

use crate::state_machine::{State, StateMachine};

openraft::declare_raft_types!(
    /// Nodes are named by their index in the cluster's list, from 0; their address is the one
    /// that clients use.
    pub TypeConfig:
        D = Command,
        R = Applied,
);

pub type Raft = openraft::Raft<TypeConfig, StateMachine>;
pub type Entry = EntryOf<TypeConfig>;
pub type LogId = LogIdOf<TypeConfig>;
pub type Vote = VoteOf<TypeConfig>;
pub type Snapshot = SnapshotOf<TypeConfig, State>;
pub type ReadError =
    openraft::errors::RaftError<TypeConfig, openraft::errors::LinearizableReadError<TypeConfig>>;
pub type WriteError = openraft::errors::ClientWriteError<TypeConfig>;
pub type WriteResult = openraft::raft::ClientWriteResult<TypeConfig>;

impl Format for TypeConfig {
    type Id = LogId;
    type Entry = Entry;
    type Vote = Vote;
    type Snapshot = State;

    fn index(id: &LogId) -> u64 {
        id.index
    }

    fn covered(state: &State) -> Option<u64> {
        state.last_applied().map(|id| id.index)
    }
}

/// A client's request as it stands in the log. Cloned for each follower and for the state
/// machine, so its texts and payloads are shared, not copied.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Command {
    Set { key: Arc<str>, value: Arc<str> },
    Append { payload: Bytes },
    CompareAndSet { key: u64, expected: u64, desired: u64 },
    Put { key: u64, value: Bytes },
    Read,
}

impl Command {
    /// Approximate bytes in memory.
    pub fn size(&self) -> usize {
        let payload = match self {
            Self::Set { key, value } => key.len() + value.len(),
            Self::Append { payload } => payload.len(),
            Self::CompareAndSet { .. } | Self::Read => 0,
            Self::Put { value, .. } => value.len(),
        };
        size_of::<Self>() + payload
    }
}

impl From<Operation> for Command {
    fn from(operation: Operation) -> Self {
        match operation {
            Operation::Append { payload } => Self::Append { payload },
            Operation::CompareAndSet { key, expected, desired } => {
                Self::CompareAndSet { key, expected, desired }
            }
            Operation::Put { key, value } => Self::Put { key, value },
            Operation::Read => Self::Read,
        }
    }
}

impl fmt::Display for Command {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        fmt::Debug::fmt(self, formatter)
    }
}

/// What applying an entry gave. Its JSON is that of upstream's example: `{"value":"bar"}`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Applied {
    /// The text that a set has set.
    pub value: Option<Arc<str>>,
    /// How a compare-and-set went.
    #[serde(skip)]
    pub compared: Option<Compared>,
}
