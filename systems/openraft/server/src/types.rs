// SPDX-License-Identifier: Apache-2.0
//! What this server puts into openraft: its commands, their results, its state.

use std::sync::Arc;

use bytes::Bytes;
use openraft::error::{CheckIsLeaderError, ClientWriteError, RaftError};
use openraft::BasicNode;
use serde::{Deserialize, Serialize};

use crate::state_machine::State;

openraft::declare_raft_types!(
    /// Nodes are named by their index in the cluster's list, from 0; their address is the one
    /// that clients use.
    pub TypeConfig:
        D = Command,
        R = Applied,
        SnapshotData = State,
);

pub type NodeId = u64;
pub type Raft = openraft::Raft<TypeConfig>;
pub type Entry = openraft::Entry<TypeConfig>;
pub type LogId = openraft::LogId<NodeId>;
pub type StorageError = openraft::StorageError<NodeId>;
pub type WriteError = ClientWriteError<NodeId, BasicNode>;
pub type WriteResponse = openraft::raft::ClientWriteResponse<TypeConfig>;
pub type ReadError = RaftError<NodeId, CheckIsLeaderError<NodeId, BasicNode>>;

/// A client's request as it stands in the log. Cloned for each follower and for the state
/// machine, so its texts and payloads are shared, not copied.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Command {
    Set { key: Arc<str>, value: Arc<str> },
    Append { payload: Bytes },
    CompareAndSet { key: u64, expected: u64, desired: u64 },
    Group(Arc<[Command]>),
}

impl Command {
    /// Approximate bytes in memory.
    pub fn size(&self) -> usize {
        let payload = match self {
            Self::Set { key, value } => key.len() + value.len(),
            Self::Append { payload } => payload.len(),
            Self::CompareAndSet { .. } => 0,
            Self::Group(commands) => commands.iter().map(Self::size).sum(),
        };
        size_of::<Self>() + payload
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
    /// The result of each command of a group.
    #[serde(skip)]
    pub group: Vec<Applied>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Compared {
    /// What the key has now.
    pub value: u64,
    /// Whether it had what was expected, and so has what was desired.
    pub is_equal: bool,
}
