// SPDX-License-Identifier: Apache-2.0
//! Nodes with a log on disk, killed and restarted.

use std::ops::Range;

use crate::nodes::{eventually, Cluster};
use serde_json::{json, Value};

fn start(durability: &str) -> Cluster {
    let options = format!(
        "--bootstrap --pin-leader on --snapshot-threshold 10 --snapshot-trailing 5 \
         --durability {durability}"
    );
    let cluster = Cluster::start(3, &options.split(' ').collect::<Vec<_>>());
    assert_eq!(cluster.ready(0)["durability"], durability);
    assert_eq!(cluster.leader(), 0);
    cluster
}

/// Sets each key to its own name.
fn write(cluster: &Cluster, keys: Range<u32>) {
    for key in keys.map(|key| key.to_string()) {
        let request = json!({"Set": {"key": key, "value": key}}).to_string();
        let reply: Value = serde_json::from_str(&cluster.post(0, "/write", &request).1).unwrap();
        assert_eq!(reply["Ok"]["data"]["value"], key, "{reply}");
    }
}

fn wait_for_purge(cluster: &Cluster) {
    eventually("the log is purged", || {
        let metrics: Value = serde_json::from_str(&cluster.get(0, "/metrics").1).unwrap();
        metrics["Ok"]["purged"]["index"].as_u64() > Some(10)
    });
}

#[test]
fn acknowledged_writes_survive_a_crash_of_all_nodes() {
    for durability in ["fsync", "page-cache"] {
        let mut cluster = start(durability);
        write(&cluster, 0..45);
        wait_for_purge(&cluster);
        let before = cluster.status(0);
        (0..3).for_each(|node| cluster.kill(node));
        (0..3).for_each(|node| cluster.restart(node));
        let after = cluster.status(cluster.leader());
        assert!(after["term"].as_u64() > before["term"].as_u64(), "led without an election");
        assert_eq!(after["operation_count"], 45);
        assert_eq!(after["checksum"], before["checksum"]);
        write(&cluster, 45..46);
        eventually("all agree", || cluster.agree());
    }
}

#[test]
fn a_follower_keeps_its_vote_and_a_received_snapshot() {
    let mut cluster = start("fsync");
    cluster.kill(1);
    write(&cluster, 0..45);
    wait_for_purge(&cluster);
    cluster.restart(1);
    eventually("node 1 has caught up", || cluster.agree());
    let term = cluster.status(0)["term"].clone();
    (0..3).for_each(|node| cluster.kill(node));
    cluster.restart(1);
    eventually("node 1 reports its term", || cluster.status(1)["term"] == term);
    assert_eq!(cluster.post(1, "/read", r#""0""#).1, r#"{"Ok":"0"}"#);
}
