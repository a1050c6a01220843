// SPDX-License-Identifier: Apache-2.0
//! How a cluster gets its first leader, and the log of later ones.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::{BasicNode, ServerState};
use raftperf_wire::events::Roles;
use raftperf_wire::{events, fail, NodeId, Role};

use crate::peers::Peers;
use crate::types::Raft;

const LOOK_INTERVAL: Duration = Duration::from_millis(20);

pub fn role(state: ServerState) -> Role {
    match state {
        ServerState::Leader => Role::Leader,
        ServerState::Candidate => Role::Candidate,
        ServerState::Follower | ServerState::Learner => Role::Follower,
        ServerState::Shutdown => Role::Unavailable,
    }
}

/// Logs each change of this node's role, term, leader or voters, and ends the process if openraft
/// fails.
pub async fn watch(raft: Raft) {
    // These metrics change rarely, and their channel closes when openraft's task ends.
    let mut metrics = raft.server_metrics();
    let mut roles = Roles::default();
    let mut members = None;
    loop {
        {
            let now = metrics.borrow_and_update();
            roles.observe(role(now.state), now.vote.leader_id.term, now.current_leader);
            if members.replace(now.membership_config.clone()).as_ref()
                != Some(&now.membership_config)
            {
                events::members(now.membership_config.get_joint_config());
            }
        }
        if metrics.changed().await.is_err() {
            break;
        }
    }
    if let Err(error) = &raft.metrics().borrow_watched().running_state {
        fail(error);
    }
}

/// Makes a cluster of these nodes, with node 0 as its first leader, as soon as all the others
/// answer. Does nothing if any of them has a cluster already: then node 0 was restarted, and its
/// leader will find it. REQUIRES: this is node 0.
pub async fn bootstrap(raft: Raft, peers: Peers, addresses: Vec<String>) {
    while !raft.is_initialized().await.unwrap_or(true) {
        let mut answers = Vec::new();
        for (node, address) in (0..).zip(&addresses).skip(1) {
            answers.push(peers.is_initialized(node, address).await);
        }
        if answers.contains(&Some(true)) {
            return;
        }
        if answers.iter().all(Option::is_some) {
            let nodes = (0..).zip(addresses.iter().map(BasicNode::new));
            // Fails where somebody was faster with POST /init, which is as good.
            let _ = raft.initialize(nodes.collect::<BTreeMap<NodeId, _>>()).await;
            return;
        }
        tokio::time::sleep(LOOK_INTERVAL).await;
    }
}
