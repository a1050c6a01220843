// SPDX-License-Identifier: Apache-2.0
//! One node: openraft with its log, its state and its peers, as the client protocols see it.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ForwardToLeader, RaftError};
use openraft::impls::ProgressResponder;
use openraft::raft::linearizable_read::Linearizer;
use openraft::type_config::alias::{OneshotReceiverOf, WatchReceiverOf};
use openraft::{Config, RaftMetrics, ReadPolicy, ServerState, SnapshotPolicy};
use raftperf_wire::{
    disk, node_of, ApplyTime, Change, Durability, Members, NodeId, Operation, ReadMode, Refusal,
    Status, Stop, Written,
};
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use crate::log_store::LogStore;
use crate::options::{self, Options, Protocol};
use crate::peers::{self, LeaderReads, Peers};
use crate::state_machine::StateMachine;
use crate::types::{Command, Raft, ReadError, TypeConfig, WriteError, WriteResult};
use crate::{http, leadership, members};

pub struct Node {
    pub id: NodeId,
    /// Where its clients connect.
    pub address: String,
    /// Those of all nodes, including spare ones.
    pub addresses: Vec<String>,
    pub raft: Raft,
    pub state: StateMachine,
    /// openraft's own view of itself; read without asking its task.
    pub metrics: WatchReceiverOf<TypeConfig, RaftMetrics<TypeConfig>>,
    protocol: Protocol,
    read_mode: ReadMode,
    leader_reads: LeaderReads,
    election_timeout: Duration,
    run_token: u64,
    /// One permit for each further write of a wire client that may be in flight.
    room: Arc<Semaphore>,
}

type Submitted = OneshotReceiverOf<TypeConfig, WriteResult>;

/// A write on its way through the log.
pub struct Proposal {
    result: Submitted,
    _room: OwnedSemaphorePermit,
}

impl Node {
    pub async fn start(options: &Options) -> Result<Arc<Self>, String> {
        let common = &options.common;
        let config = Arc::new(config(options)?);
        let mut recovered = disk::open::<TypeConfig>(common, options.group_max.into())?;
        let state = StateMachine::recover(&mut recovered, ApplyTime::new(options.apply_time));
        let peers = Peers::new(common.clone(), options.election_timeout);
        let log = LogStore::recover(recovered);
        let raft = Raft::new(common.member(), config, peers.clone(), log, state.clone())
            .await
            .map_err(|error| error.to_string())?;
        tokio::spawn(leadership::watch(raft.clone()));
        if options.bootstrap && common.node == 0 && common.join_as.is_none() {
            let founders = common.first_members().to_vec();
            tokio::spawn(leadership::bootstrap(raft.clone(), peers.clone(), founders));
        }
        Ok(Arc::new(Self {
            id: common.member(),
            addresses: common.nodes.clone(),
            address: common.nodes[common.node as usize].clone(),
            metrics: raft.metrics(),
            raft,
            state,
            protocol: options.protocol,
            read_mode: options.read_mode,
            leader_reads: LeaderReads::new(peers),
            election_timeout: options.election_timeout,
            run_token: common.run_token,
            room: Arc::new(Semaphore::new(options.pending_max as usize)),
        }))
    }

    /// `None` if the write may or may not be applied; an error if it certainly is not.
    pub async fn write(&self, command: Command) -> Option<WriteResult> {
        match self.submit(command).await {
            Ok(result) => definite(result.await.ok()),
            Err(refusal) => Some(Err(WriteError::ForwardToLeader(refusal))),
        }
    }

    /// Succeeds once this replica has applied all that was acknowledged before the call.
    pub async fn linearize(&self) -> Result<(), ReadError> {
        let is_done = if self.read_mode == ReadMode::Log {
            matches!(self.write(Command::Read).await, Some(Ok(_)))
        } else if let Some(to) = self.refusal() {
            timeout(self.election_timeout, self.catch_up(&to)).await == Ok(Some(()))
        } else {
            return self.raft.ensure_linearizable(self.read_policy()).await.map(drop);
        };
        let to = || self.refusal().unwrap_or_else(ForwardToLeader::empty);
        is_done.then_some(()).ok_or_else(|| RaftError::APIError(to().into()))
    }

    fn read_policy(&self) -> ReadPolicy {
        match self.read_mode {
            ReadMode::Lease => ReadPolicy::LeaseRead,
            ReadMode::ReadIndex | ReadMode::Log => ReadPolicy::ReadIndex,
        }
    }

    /// A follower read, as the documentation of `Raft::get_read_linearizer` describes it.
    async fn catch_up(&self, to: &ForwardToLeader<TypeConfig>) -> Option<()> {
        let leader = to.leader_id?;
        let index = self.leader_reads.read_index(leader, &to.leader_node.as_ref()?.addr).await?;
        let linearizer = Linearizer::new(leader, index.noop, index.committed, None);
        linearizer.await_ready(&self.raft).await.ok().map(drop)
    }

    /// Puts a command into the log. Commands are taken in the order of the calls.
    async fn submit(&self, command: Command) -> Result<Submitted, ForwardToLeader<TypeConfig>> {
        if let Some(refusal) = self.refusal() {
            return Err(refusal);
        }
        let (responder, result) = ProgressResponder::complete_only();
        match self.raft.client_write_ff(command, Some(responder)).await {
            Ok(()) => Ok(result),
            Err(_) => Err(ForwardToLeader::empty()),
        }
    }

    /// A follower refuses at once: openraft's refusal would wait behind a connection's open writes.
    fn refusal(&self) -> Option<ForwardToLeader<TypeConfig>> {
        let metrics = self.metrics.borrow_watched();
        if metrics.state == ServerState::Leader {
            return None;
        }
        let mut refusal = ForwardToLeader::empty();
        refusal.leader_id = metrics.current_leader.filter(|leader| *leader != self.id);
        let node = refusal.leader_id.and_then(|id| metrics.membership_config.get_node(&id));
        refusal.leader_node = node.cloned();
        Some(refusal)
    }
}

/// Another node may still commit an entry that this one has discarded.
fn definite(result: Option<WriteResult>) -> Option<WriteResult> {
    result.filter(|result| matches!(result, Ok(_) | Err(WriteError::ForwardToLeader(_))))
}

impl Future for Proposal {
    type Output = Written;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<Written> {
        Pin::new(&mut self.result).poll(context).map(|result| match definite(result.ok()) {
            Some(Ok(response)) => {
                Written::Applied { index: response.log_id.index, compared: response.data.compared }
            }
            Some(Err(WriteError::ForwardToLeader(to))) => {
                Written::Refused(Refusal::NotLeader(to.leader_id.map(node_of)))
            }
            _ => Written::Unknown,
        })
    }
}

impl raftperf_wire::Raft for Node {
    type Proposal = Proposal;

    fn status(&self) -> Status {
        let replica = self.state.status();
        let metrics = self.metrics.borrow_watched();
        let committed = metrics.local_committed.map_or(0, |id| id.index);
        Status {
            node: node_of(self.id),
            role: leadership::role(metrics.state),
            leader: metrics.current_leader.map(node_of),
            term: metrics.current_term,
            commit_index: committed.max(replica.applied_index), // The metrics may lag.
            run_token: self.run_token,
            ..replica
        }
    }

    async fn propose(&self, operation: Operation) -> Result<Proposal, Refusal> {
        let room = self.room.clone().try_acquire_owned().map_err(|_| Refusal::Busy)?;
        match self.submit(operation.into()).await {
            Ok(result) => Ok(Proposal { result, _room: room }),
            Err(to) => Err(Refusal::NotLeader(to.leader_id.map(node_of))),
        }
    }

    async fn confirm(&self) -> Result<(), Refusal> {
        self.linearize().await.map_err(|error| {
            let leader = error.forward_to_leader().and_then(|to| to.leader_id);
            Refusal::NotLeader(leader.map(node_of))
        })
    }

    fn reads_use_log(&self) -> bool {
        self.read_mode == ReadMode::Log
    }

    fn value(&self, key: u64) -> u64 {
        self.state.value(key)
    }

    fn stored_value(&self, key: u64) -> Option<Bytes> {
        Some(self.state.stored_value(key))
    }

    fn apply_time(&self) -> Option<&ApplyTime> {
        Some(&self.state.apply_time)
    }

    fn applied_writes(&self, stream: u64, from: u64) -> Option<Vec<u64>> {
        Some(self.state.applied_writes(stream, from))
    }

    fn members(&self) -> Option<Members> {
        Some(members::of(self))
    }

    async fn change_members(&self, change: Change) -> Result<bool, String> {
        members::change(self, change).await
    }

    async fn transfer_leader(&self, to: NodeId) -> Result<(), String> {
        let to = members::of(self).voter_at(to)?;
        self.raft.trigger().transfer_leader(to).await.map_err(|error| error.to_string())
    }

    async fn serve_peer(self: Arc<Self>, stream: TcpStream) {
        // After an error, the peer connects again.
        let _ = peers::serve(stream, self.id, &self.raft, self.read_policy()).await;
    }

    async fn serve_client(self: Arc<Self>, stream: TcpStream, stop: Stop) {
        match self.protocol {
            Protocol::Http => http::serve(stream, self, stop).await,
            Protocol::Wire => raftperf_wire::serve(stream, self, stop).await,
        }
    }
}

fn config(options: &Options) -> Result<Config, String> {
    let milliseconds = |duration: Duration| duration.as_millis() as u64;
    let may_campaign = options.pin_leader == options::Pin::Off || options.common.node == 0;
    Config {
        cluster_name: "raftperf".to_owned(),
        heartbeat_interval: milliseconds(options.heartbeat),
        // A follower stands for election when the leader's lease (the maximum) is over and a
        // random time between the two has passed as well.
        election_timeout_min: milliseconds(options.election_timeout / 2),
        election_timeout_max: milliseconds(options.election_timeout),
        install_snapshot_timeout: milliseconds(Duration::from_secs(10)),
        max_payload_entries: options.batch_max,
        api_batch_capacity: Some(options.apply_batch),
        max_append_entries: Some(options.append_batch),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(options.snapshot_threshold),
        max_in_snapshot_log_to_keep: options.snapshot_trailing,
        // Above it a follower counts as lagging; it must not be sooner than a purge.
        replication_lag_threshold: options.snapshot_threshold + options.snapshot_trailing,
        enable_elect: may_campaign,
        // A former leader campaigns when it restarts, whatever `enable_elect` says.
        enable_leader_restore: Some(may_campaign),
        enable_pre_vote: Some(options.pre_vote),
        // A leader without a quorum pauses its heartbeats, so that another can be elected. This is
        // the shortest pause that the library allows.
        quorum_loss_probe_interval: (options.check_quorum
            && options.pin_leader == options::Pin::Off)
            .then(|| 2 * milliseconds(options.election_timeout)),
        // Unless it is synced, a restarted node can have lost its log, or the end of it.
        allow_log_reversion: Some(options.common.durability != Durability::Fsync),
        ..Config::default()
    }
    .validate()
    .map_err(|error| error.to_string())
}
