// SPDX-License-Identifier: Apache-2.0
//! What a leader does before it stops.

use std::time::Duration;

use serde_json::json;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use crate::{events, NodeId, Options, Raft, Role};

const POLL: Duration = Duration::from_millis(20);
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);

/// Moves the leadership of this node to the next one that is up. Returns once another node leads
/// or none is left. Meanwhile the library refuses new writes and replicates the open ones.
pub async fn hand_over(node: &impl Raft, options: &Options) {
    if node.status().role != Role::Leader {
        return;
    }
    let count = options.nodes.len() as NodeId;
    for to in (1..count).map(|step| (options.node + step) % count) {
        let mut is_candidate = listens(options, to).await && node.transfer_leader(to).await.is_ok();
        while is_candidate {
            sleep(POLL).await;
            if let Some(leader) = node.status().leader.filter(|leader| *leader != options.node) {
                return events::log("handed_over", json!({ "to": leader }));
            }
            is_candidate = listens(options, to).await;
        }
    }
}

async fn listens(options: &Options, node: NodeId) -> bool {
    let Ok(address) = options.raft_address(&options.nodes[node as usize]) else { return false };
    matches!(timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await, Ok(Ok(_)))
}
