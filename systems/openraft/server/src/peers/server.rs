// SPDX-License-Identifier: Apache-2.0
//! The answering side of a connection.
//!
//! Pipelined appends are concurrent calls of `Raft::append_entries`. `Raft::stream_append` keeps
//! only 64 open, which would limit a follower to 64 messages, however small, for each sync.

use std::error::Error;

use futures_util::stream::{FuturesOrdered, StreamExt};
use openraft::ReadPolicy;
use raftperf_wire::peers::split;
use raftperf_wire::MemberId;
use tokio::net::TcpStream;
use tokio::task::unconstrained;

use super::{push, receive, ReadIndex, Reply, Request};
use crate::types::Raft;

/// Requests without a reply above which the connection is not read.
const OPEN_MAX: usize = 1 << 14;

type Ended = Box<dyn Error + Send + Sync>;

/// Answers one peer until it closes the connection, or until this node's raft has stopped.
pub async fn serve(
    stream: TcpStream,
    own: MemberId,
    raft: &Raft,
    policy: ReadPolicy,
) -> Result<(), Ended> {
    let (mut reader, mut writer) = split(stream);
    if receive::<MemberId>(&mut reader).await? != own {
        return Err("the peer wants another member at this address".into());
    }
    let mut open = FuturesOrdered::new();
    loop {
        let is_flushed = writer.backlog() == 0;
        tokio::select! {
            biased;
            Some(reply) = open.next() => {
                let reply: Result<Reply, Ended> = reply;
                push(&mut writer, &reply?);
            }
            flushed = writer.flush(), if !is_flushed => flushed?,
            // Without Tokio's budget each call reaches openraft when it is first polled, in order.
            request = receive(&mut reader), if is_flushed && open.len() < OPEN_MAX => {
                open.push_back(unconstrained(answer(raft, &policy, request?)));
            }
        }
    }
}

async fn answer(raft: &Raft, policy: &ReadPolicy, request: Request) -> Result<Reply, Ended> {
    Ok(match request {
        Request::Append(rpc) => Reply::Append(raft.append_entries(rpc).await?.into()),
        Request::Vote(rpc) => Reply::Vote(raft.vote(rpc).await?),
        Request::PreVote(rpc) => Reply::Vote(raft.pre_vote(rpc).await?),
        Request::Snapshot(vote, state) => {
            Reply::Snapshot(raft.install_full_snapshot(vote, state.into_snapshot()).await?)
        }
        Request::TransferLeader(request) => {
            Reply::TransferLeader(raft.handle_transfer_leader(request).await?)
        }
        Request::IsInitialized => Reply::IsInitialized(raft.is_initialized().await?),
        Request::ReadIndex => {
            let linearizer = raft.get_read_linearizer(policy.clone()).await;
            Reply::ReadIndex(linearizer.ok().map(|linearizer| ReadIndex {
                noop: *linearizer.noop_log_id(),
                committed: linearizer.committed().copied(),
            }))
        }
    })
}
