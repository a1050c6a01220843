// SPDX-License-Identifier: Apache-2.0
//! One node: openraft with its log, its state and its peers, as the client protocols see it.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::Arc;
use std::time::Duration;

use openraft::error::ForwardToLeader;
use openraft::{BasicNode, Config, RaftMetrics, ServerState, SnapshotPolicy};
use tokio::sync::{oneshot, watch};

use crate::disk;
use crate::group_commit::GroupCommit;
use crate::log_store::LogStore;
use crate::options::{Durability, Options, Pin};
use crate::peers::Peers;
use crate::state_machine::StateMachine;
use crate::types::{Command, NodeId, Raft, WriteError, WriteResponse};

pub struct Node {
    pub(crate) id: NodeId,
    /// Where its clients connect.
    pub(crate) address: String,
    pub(crate) raft: Raft,
    pub(crate) state: StateMachine,
    pub(crate) peers: Peers,
    /// openraft's own view of itself; read without asking its task.
    pub(crate) metrics: watch::Receiver<RaftMetrics<NodeId, BasicNode>>,
    /// How long the others hold on to a leader that they do not hear.
    pub(crate) lease: Duration,
    /// While leadership is handed over writes are refused.
    pub(crate) is_handing_over: AtomicBool,
    /// From SIGTERM on likewise.
    is_closed: AtomicBool,
    log: LogStore,
    group_commit: Option<GroupCommit>,
    run_token: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
    Unavailable,
}

/// What a node knows of itself, from memory.
#[derive(Clone, Debug)]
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

/// How a write ended for its client.
pub enum Written {
    Done(WriteResponse),
    /// Certainly not applied.
    Refused(WriteError),
    /// It was in the log and may be applied yet: nothing can be said.
    Unknown,
}

/// A write on its way through the log.
pub struct Proposal {
    answer: oneshot::Receiver<Result<WriteResponse, WriteError>>,
    truncations: u64,
}

impl Node {
    pub async fn start(options: &Options, peers: Peers) -> Result<Self, String> {
        let config = Arc::new(config(options)?);
        let (log, state) = match (options.durability, &options.dir) {
            (Durability::Memory, _) => Default::default(),
            (_, None) => return Err("--durability needs a data directory; add --dir PATH".into()),
            (_, Some(directory)) => disk::open(directory, options)
                .map_err(|error| format!("cannot open {}: {error}", directory.display()))?,
        };
        let raft = Raft::new(options.node, config, peers.clone(), log.clone(), state.clone())
            .await
            .map_err(|error| error.to_string())?;
        Ok(Self {
            id: options.node,
            address: options.nodes[options.node as usize].clone(),
            metrics: raft.metrics(),
            group_commit: (options.durability != Durability::Memory)
                .then(|| GroupCommit::start(raft.clone(), options.group_max.into())),
            raft,
            state,
            peers,
            lease: options.election_timeout,
            is_handing_over: AtomicBool::new(false),
            is_closed: AtomicBool::new(false),
            log,
            run_token: options.run_token,
        })
    }

    pub fn status(&self) -> Status {
        let progress = self.state.progress();
        let metrics = self.metrics.borrow();
        Status {
            node: self.id,
            role: match metrics.state {
                ServerState::Leader => Role::Leader,
                ServerState::Candidate => Role::Candidate,
                ServerState::Follower | ServerState::Learner => Role::Follower,
                ServerState::Shutdown => Role::Unavailable,
            },
            leader: metrics.current_leader,
            term: metrics.current_term,
            // Applied may be read after committed was.
            commit_index: self.log.committed().max(progress.applied_index),
            applied_index: progress.applied_index,
            operation_count: progress.operation_count,
            checksum: progress.checksum,
            run_token: self.run_token,
        }
    }

    /// The refusal of a node that takes no writes now, without asking openraft; nothing if
    /// it leads and takes them.
    fn refusal(&self) -> Option<ForwardToLeader<NodeId, BasicNode>> {
        if self.is_closed.load(Ordering::Acquire) || self.is_handing_over.load(Ordering::Acquire) {
            return Some(ForwardToLeader::empty());
        }
        let metrics = self.metrics.borrow();
        if metrics.state == ServerState::Leader {
            return None;
        }
        let leader = metrics.current_leader.filter(|leader| *leader != self.id);
        let membership = metrics.membership_config.membership();
        Some(ForwardToLeader {
            leader_id: leader,
            leader_node: leader.and_then(|id| membership.get_node(&id)).cloned(),
        })
    }

    /// Puts a command into the log. Commands are taken in the order of the calls.
    pub async fn propose(&self, command: Command) -> Result<Proposal, WriteError> {
        if let Some(refusal) = self.refusal() {
            return Err(WriteError::ForwardToLeader(refusal));
        }
        let truncations = self.log.truncations();
        let answer = match &self.group_commit {
            Some(group_commit) => group_commit.propose(command),
            None => self.raft.client_write_ff(command).await.ok(),
        };
        match answer {
            Some(answer) => Ok(Proposal { answer, truncations }),
            None => Err(WriteError::ForwardToLeader(ForwardToLeader::empty())),
        }
    }

    pub async fn write(&self, command: Command) -> Written {
        match self.propose(command).await {
            Ok(mut proposal) => proposal.wait(self).await,
            Err(refused) => Written::Refused(refused),
        }
    }

    /// Waits until openraft stops, as it does after a storage error, and returns the reason.
    pub async fn failure(&self) -> String {
        // These metrics change rarely, and their channel closes when openraft's task ends.
        let _ = self.raft.server_metrics().wait_for(|_| false).await;
        match &self.metrics.borrow().running_state {
            Err(error) => error.to_string(),
            Ok(()) => "openraft stopped".to_owned(),
        }
    }

    /// Takes no more writes.
    pub fn close(&self) {
        self.is_closed.store(true, Ordering::Release);
    }
}

impl Proposal {
    /// May be dropped and called again until it has returned.
    pub async fn wait(&mut self, node: &Node) -> Written {
        let answer = (&mut self.answer).await;
        self.judge(answer.ok(), node)
    }

    /// The end if it is there already.
    pub fn poll(&mut self, node: &Node) -> Option<Written> {
        match self.answer.try_recv() {
            Ok(answer) => Some(self.judge(Some(answer), node)),
            Err(oneshot::error::TryRecvError::Empty) => None,
            Err(oneshot::error::TryRecvError::Closed) => Some(Written::Unknown),
        }
    }

    fn judge(&self, answer: Option<Result<WriteResponse, WriteError>>, node: &Node) -> Written {
        match answer {
            Some(Ok(response)) => Written::Done(response),
            // See LogStore::truncations.
            Some(Err(refused)) if node.log.truncations() == self.truncations => {
                Written::Refused(refused)
            }
            _ => Written::Unknown,
        }
    }
}

fn config(options: &Options) -> Result<Config, String> {
    let milliseconds = |duration: Duration| duration.as_millis() as u64;
    Config {
        cluster_name: "raftperf".to_owned(),
        heartbeat_interval: milliseconds(options.heartbeat),
        // A follower stands for election when the leader's lease (the maximum) is over and a
        // random time between the two has passed as well.
        election_timeout_min: milliseconds(options.election_timeout / 2),
        election_timeout_max: milliseconds(options.election_timeout),
        install_snapshot_timeout: milliseconds(Duration::from_secs(10)),
        max_payload_entries: options.batch_max,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(options.snapshot_threshold),
        max_in_snapshot_log_to_keep: options.snapshot_trailing,
        // Above it a follower counts as lagging; it must not be sooner than a purge.
        replication_lag_threshold: options.snapshot_threshold + options.snapshot_trailing,
        enable_elect: options.pin_leader == Pin::Off || options.node == 0,
        ..Config::default()
    }
    .validate()
    .map_err(|error| error.to_string())
}
