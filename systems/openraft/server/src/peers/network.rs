// SPDX-License-Identifier: Apache-2.0
//! openraft's view of the other nodes.

use std::future::Future;
use std::io;
use std::time::Duration;

use futures_util::{stream, Stream, StreamExt};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{
    Backoff, NetBackoff, NetSnapshot, NetStreamAppend, NetTransferLeader, NetVote, RPCOption,
    RaftNetworkFactory,
};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{BasicNode, OptionalSend};
use raftperf_wire::{NodeId, Options};

use super::link::Link;
use super::{Reply, Request};
use crate::state_machine::State;
use crate::types::{Snapshot, TypeConfig, Vote};

type Rpc<T> = Result<T, RPCError<TypeConfig>>;

/// When a peer that could not be reached is tried again.
const RETRY: Duration = Duration::from_millis(100);

/// Makes links to other nodes. openraft asks for one each for replication, heartbeats and a
/// snapshot, so none waits behind another.
#[derive(Clone)]
pub struct Peers {
    options: Options,
    patience: Duration,
}

impl Peers {
    /// `patience` is how long a peer that owes a reply may be silent.
    pub fn new(options: Options, patience: Duration) -> Self {
        Self { options, patience }
    }

    /// `None` if the node does not answer.
    pub async fn is_initialized(&self, node: NodeId, address: &str) -> Option<bool> {
        match self.link(node, address).call(Request::IsInitialized).await {
            Ok(Reply::IsInitialized(is_initialized)) => Some(is_initialized),
            _ => None,
        }
    }

    /// Members are known by the address that clients use, as in upstream's example. One that has
    /// no port stays as it is: connecting to it says what is wrong.
    pub(super) fn link(&self, target: NodeId, address: &str) -> Link {
        let address = self.options.raft_address(address).unwrap_or_else(|_| address.to_owned());
        Link::new(target, address, self.patience)
    }
}

impl RaftNetworkFactory<TypeConfig> for Peers {
    type Network = Link;

    async fn new_client(&mut self, target: NodeId, node: &BasicNode) -> Link {
        self.link(target, &node.addr)
    }
}

/// This error makes openraft wait before it tries again.
fn failed<T>(reply: io::Result<Reply>) -> Rpc<T> {
    let error = reply.err().unwrap_or(io::Error::other("the reply is not one to this request"));
    Err(Unreachable::new(&error).into())
}

impl NetStreamAppend<TypeConfig> for Link {
    /// Pipelined: a request is sent without waiting for the replies to earlier ones.
    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        _option: RPCOption,
    ) -> BoxFuture<'s, Rpc<BoxStream<'s, Rpc<AppendResult<TypeConfig>>>>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            // openraft backs off inside `input`, so connecting must wait for a request.
            let mut requests = input.map(Request::Append);
            let Some(first) = requests.next().await else {
                return Ok(stream::empty().boxed());
            };
            self.begin(&first).await.or_else(|error| failed(Err(error)))?;
            let results = stream::unfold(Some((self, Some(requests))), |state| async {
                let (link, mut requests) = state?;
                let result = match link.next(&mut requests).await.transpose()? {
                    Ok(Reply::Append(appended)) => Ok(appended.into()),
                    other => failed(other),
                };
                let goes_on = matches!(result, Ok(Ok(_)));
                Some((result, goes_on.then_some((link, requests))))
            });
            Ok(results.boxed())
        })
    }
}

impl NetVote<TypeConfig> for Link {
    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Rpc<VoteResponse<TypeConfig>> {
        match self.call(Request::Vote(rpc)).await {
            Ok(Reply::Vote(reply)) => Ok(reply),
            other => failed(other),
        }
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Rpc<VoteResponse<TypeConfig>> {
        match self.call(Request::PreVote(rpc)).await {
            Ok(Reply::Vote(reply)) => Ok(reply),
            other => failed(other),
        }
    }
}

impl NetSnapshot<TypeConfig> for Link {
    type SnapshotData = State;

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        self.patience = option.hard_ttl();
        tokio::select! {
            reply = self.call(Request::Snapshot(vote, Box::new(snapshot.snapshot))) => match reply {
                Ok(Reply::Snapshot(reply)) => Ok(reply),
                other => Ok(failed(other)?),
            },
            closed = cancel => Err(closed.into()),
        }
    }
}

impl NetTransferLeader<TypeConfig> for Link {
    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        _option: RPCOption,
    ) -> Rpc<TransferLeaderResponse<TypeConfig>> {
        match self.call(Request::TransferLeader(request)).await {
            Ok(Reply::TransferLeader(reply)) => Ok(reply),
            other => failed(other),
        }
    }
}

impl NetBackoff<TypeConfig> for Link {
    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(RETRY)))
    }
}
