// SPDX-License-Identifier: Apache-2.0
//! What nodes say to each other, in postcard's format, on a port of its own.
//!
//! A connection begins with the id of the member that it is for, and stays open. Its requests are
//! pipelined, and each gets one reply, in order.

mod appended;
mod link;
mod network;
mod reads;
mod server;

use std::{io, mem};

use openraft::raft::{
    AppendEntriesRequest, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse,
    VoteRequest, VoteResponse,
};
use raftperf_wire::peers::{Reader, Writer};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use network::Peers;
pub use reads::LeaderReads;
pub use server::serve;

use self::appended::Appended;
use crate::state_machine::State;
use crate::types::{LogId, TypeConfig, Vote};

#[derive(Serialize, Deserialize)]
enum Request {
    Append(AppendEntriesRequest<TypeConfig>),
    Vote(VoteRequest<TypeConfig>),
    PreVote(VoteRequest<TypeConfig>),
    Snapshot(Vote, Box<State>),
    TransferLeader(TransferLeaderRequest<TypeConfig>),
    /// Whether the node belongs to a cluster already.
    IsInitialized,
    /// What a follower must apply before it serves a read.
    ReadIndex,
}

/// The two log ids of a leader's `Linearizer`.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub struct ReadIndex {
    pub noop: LogId,
    pub committed: Option<LogId>,
}

#[derive(Serialize, Deserialize)]
enum Reply {
    Append(Appended),
    Vote(VoteResponse<TypeConfig>),
    Snapshot(SnapshotResponse<TypeConfig>),
    TransferLeader(TransferLeaderResponse<TypeConfig>),
    IsInitialized(bool),
    /// `None` if the node cannot confirm that it leads.
    ReadIndex(Option<ReadIndex>),
}

fn push(writer: &mut Writer, message: &impl Serialize) {
    writer.push(|buffer| {
        *buffer = postcard::to_extend(message, mem::take(buffer)).expect("these types encode");
    });
}

/// May be cancelled without losing a message.
async fn receive<M: DeserializeOwned>(reader: &mut Reader) -> io::Result<M> {
    postcard::from_bytes(&reader.receive().await?).map_err(io::Error::other)
}
