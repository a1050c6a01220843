// SPDX-License-Identifier: Apache-2.0
//! What a leader does before it stops.

use std::time::Duration;

use serde_json::json;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout, Instant};

use crate::{events, NodeId, Options, Raft, Role};

const POLL: Duration = Duration::from_millis(20);
const CONNECT_TIMEOUT: Duration = Duration::from_millis(500);

/// Moves the leadership of this node to the next one that is up. Returns once another node leads
/// or none is left. Meanwhile the library refuses new writes and replicates the open ones.
/// A candidate may be paused or far behind, so each but the last gets only half of the time that
/// remains.
pub async fn hand_over(node: &impl Raft, options: &Options) {
    if node.status().role != Role::Leader {
        return;
    }
    let count = options.nodes.len() as NodeId;
    let deadline = Instant::now() + options.drain_timeout;
    for step in 1..count {
        let to = (options.node + step) % count;
        let now = Instant::now();
        let until = if step + 1 < count { now + (deadline - now) / 2 } else { deadline };
        let mut is_candidate = listens(options, to).await && node.transfer_leader(to).await.is_ok();
        while is_candidate && Instant::now() < until {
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
