// SPDX-License-Identifier: Apache-2.0
//! How a cluster gets its first leader, and how leadership is moved, for which openraft 0.9
//! has no call.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::sync::Arc;
use std::time::Duration;

use openraft::metrics::RaftServerMetrics;
use openraft::BasicNode;
use serde_json::json;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::node::Node;
use crate::peers::{Reply, Request};
use crate::types::NodeId;

const LOOK_INTERVAL: Duration = Duration::from_millis(20);

/// One line of JSON on standard error for each change of this node's role, term or leader.
pub async fn log_changes(mut metrics: watch::Receiver<RaftServerMetrics<NodeId, BasicNode>>) {
    let mut last = None;
    loop {
        let now = {
            let metrics = metrics.borrow_and_update();
            (metrics.state, metrics.vote.leader_id.term, metrics.current_leader)
        };
        if last.replace(now) != Some(now) {
            let (role, term, leader) = now;
            eprintln!("{}", json!({"event": "role", "role": role, "term": term, "leader": leader}));
        }
        if metrics.changed().await.is_err() {
            return;
        }
    }
}

impl Node {
    /// Makes a cluster of these nodes, with this one as its first leader, as soon as all the
    /// others answer. Does nothing if any of them has a cluster already: then this node was
    /// restarted, and its leader will find it.
    pub async fn bootstrap(&self, addresses: &[String]) {
        while !self.raft.is_initialized().await.unwrap_or(true) {
            let mut answers = Vec::new();
            for (id, address) in (0..).zip(addresses) {
                if id != self.id {
                    answers.push(self.peers.call(address, &Request::IsInitialized).await.ok());
                }
            }
            if answers.iter().any(|answer| matches!(answer, Some(Reply::IsInitialized(true)))) {
                return;
            }
            if answers.iter().all(Option::is_some) {
                let nodes = (0..).zip(addresses.iter().map(BasicNode::new));
                // Fails where somebody was faster with POST /init, which is as good.
                let _ = self.raft.initialize(nodes.collect::<BTreeMap<NodeId, _>>()).await;
                return;
            }
            sleep(LOOK_INTERVAL).await;
        }
    }

    /// Starts to hand leadership over to `target`; an error says why it cannot be.
    pub fn transfer_leader(self: &Arc<Self>, target: NodeId) -> Result<(), String> {
        let status = self.status();
        if status.leader != Some(self.id) {
            return Err(match status.leader {
                Some(leader) => format!("node {} does not lead; node {leader} does", self.id),
                None => "no leader is known".to_owned(),
            });
        }
        if target == self.id {
            return Ok(());
        }
        let membership = self.metrics.borrow().membership_config.clone();
        if !membership.voter_ids().any(|id| id == target) {
            return Err(format!("node {target} is not a voter in this cluster"));
        }
        let address =
            membership.membership().get_node(&target).expect("voters are nodes").addr.clone();
        if self.is_handing_over.swap(true, Ordering::AcqRel) {
            return Err("a leadership transfer is already in progress".to_owned());
        }
        let node = self.clone();
        tokio::spawn(async move {
            node.raft.runtime_config().heartbeat(false);
            node.hand_over(target, &address).await;
            node.raft.runtime_config().heartbeat(true);
            node.is_handing_over.store(false, Ordering::Release);
        });
        Ok(())
    }

    /// The others vote for `target` once it has the whole log and they have not heard this
    /// node for the length of its lease; their own timers end later than that.
    async fn hand_over(&self, target: NodeId, address: &str) {
        let mut metrics = self.metrics.clone();
        let has_whole_log = metrics.wait_for(|metrics| {
            let log_of_target = metrics.replication.as_ref().and_then(|logs| logs.get(&target));
            log_of_target.is_some_and(|last| last.map(|id| id.index) == metrics.last_log_index)
        });
        if !matches!(timeout(self.lease, has_whole_log).await, Ok(Ok(_))) {
            return;
        }
        sleep(self.lease + LOOK_INTERVAL).await;
        if self.peers.call(address, &Request::Elect).await.is_ok() {
            let has_left = metrics.wait_for(|metrics| metrics.current_leader != Some(self.id));
            let _ = timeout(self.lease, has_left).await;
        }
    }
}
