// SPDX-License-Identifier: Apache-2.0
//! What the kit asks of a library under test.

use std::future::Future;
use std::sync::Arc;

use bytes::Bytes;
use serde::Serialize;
use tokio::net::TcpStream;

use crate::{ApplyTime, Change, Compared, Members, Operation, Stop};

/// A node's index in the cluster's list, from 0.
pub type NodeId = u64;

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
    Unavailable,
}

/// What a node knows of itself: section 5 of wire/SPEC.md.
#[derive(Clone, Debug, Default)]
pub struct Status {
    pub node: NodeId,
    pub role: Role,
    pub leader: Option<NodeId>,
    pub term: u64,
    pub commit_index: u64,
    pub applied_index: u64,
    pub operation_count: u64,
    pub checksum: u64,
    pub run_token: u64,
}

/// Why a request was certainly not applied.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Refusal {
    /// With the node to ask instead, if one is known.
    NotLeader(Option<NodeId>),
    Busy,
}

/// How a write ended for its client.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Written {
    /// Committed and applied; `compared` is what [`crate::State::apply`] returned.
    Applied {
        index: u64,
        compared: Option<Compared>,
    },
    Refused(Refusal),
    /// It was in the log and may be applied yet. The client's connection is closed.
    Unknown,
}

/// One node of a library under test. It ends with the process, which its log must bear anyway.
pub trait Raft: Send + Sync + Sized + 'static {
    /// A write on its way through the log.
    type Proposal: Future<Output = Written> + Send + Unpin;

    /// From memory, without waiting for the library.
    fn status(&self) -> Status;

    /// Hands a write to the library, in the order of the calls, without waiting for its commit.
    fn propose(
        &self,
        operation: Operation,
    ) -> impl Future<Output = Result<Self::Proposal, Refusal>> + Send;

    /// Succeeds once this replica has applied all that any node acknowledged before the call.
    /// Calls overlap.
    fn confirm(&self) -> impl Future<Output = Result<(), Refusal>> + Send;

    /// If so, each read is proposed as [`Operation::Read`], and `confirm` is not called.
    fn reads_use_log(&self) -> bool {
        false
    }

    /// The value of `key` in this replica.
    fn value(&self, key: u64) -> u64;

    /// [`crate::State::applied_writes`] of this replica. Without it, a server speaks version 1.
    fn applied_writes(&self, _stream: u64, _from: u64) -> Option<Vec<u64>> {
        None
    }

    /// [`crate::State::stored_value`] of this replica. Version 4 needs it and `apply_time`.
    fn stored_value(&self, _key: u64) -> Option<Bytes> {
        None
    }

    /// What this node's [`crate::Pacer`] waits for.
    fn apply_time(&self) -> Option<&ApplyTime> {
        None
    }

    /// From memory. Without it, a server does not speak version 3, and has no members in version 4.
    fn members(&self) -> Option<Members> {
        None
    }

    /// Called on a leader, again and again, until it returns true: the result is committed.
    fn change_members(&self, _change: Change) -> impl Future<Output = Result<bool, String>> + Send {
        async { Err("this server's members are fixed".into()) }
    }

    /// Starts a transfer, or says why `to` cannot lead. Called on a leader, for another node.
    fn transfer_leader(&self, to: NodeId) -> impl Future<Output = Result<(), String>> + Send;

    /// Serves a connection to the raft port until it ends.
    fn serve_peer(self: Arc<Self>, stream: TcpStream) -> impl Future<Output = ()> + Send;

    /// Serves a connection to the client port. SIGTERM waits until `stop` is dropped.
    fn serve_client(
        self: Arc<Self>,
        stream: TcpStream,
        stop: Stop,
    ) -> impl Future<Output = ()> + Send {
        crate::serve(stream, self, stop)
    }
}
