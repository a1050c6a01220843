// SPDX-License-Identifier: Apache-2.0
//! Nodes with a log on disk, killed and restarted.

mod nodes;

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;

use nodes::{eventually, Cluster};
use serde_json::{json, Value};

fn start(nodes: u16, durability: &str) -> Cluster {
    let options = format!(
        "--bootstrap --pin-leader on --snapshot-threshold 10 --snapshot-trailing 5 \
         --durability {durability}"
    );
    let cluster = Cluster::start(nodes, &options.split(' ').collect::<Vec<_>>());
    assert_eq!(cluster.ready(0)["durability"], durability);
    assert_eq!(cluster.leader(), 0);
    cluster
}

/// Sets each key to its own name, and returns the log indexes.
fn write(cluster: &Cluster, keys: Range<u32>) -> Vec<u64> {
    let set = |key: String| {
        let request = json!({"Set": {"key": key, "value": key}}).to_string();
        let reply: Value = serde_json::from_str(&cluster.post(0, "/write", &request).1).unwrap();
        assert_eq!(reply["Ok"]["data"]["value"], key, "{reply}");
        reply["Ok"]["log_id"]["index"].as_u64().unwrap()
    };
    keys.map(|key| set(key.to_string())).collect()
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
        let mut cluster = start(3, durability);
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
    let mut cluster = start(3, "fsync");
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

#[test]
fn concurrent_writes_share_entries_and_get_their_own_responses() {
    let cluster = &start(1, "fsync");
    let indexes: BTreeSet<u64> = std::thread::scope(|scope| {
        let clients: Vec<_> =
            (0..32).map(|i| scope.spawn(move || write(cluster, 20 * i..20 * (i + 1)))).collect();
        clients.into_iter().flat_map(|client| client.join().unwrap()).collect()
    });
    assert!(indexes.len() < 640);
    assert_eq!(cluster.status(0)["operation_count"], 640);
}

#[test]
fn a_torn_last_record_is_discarded() {
    let mut cluster = start(1, "fsync");
    write(&cluster, 0..3);
    cluster.kill(0);
    let chunk = fs::read_dir(cluster.directory(0).join("log"))
        .unwrap()
        .map(|file| file.unwrap().path())
        .find(|path| path.extension().is_some_and(|extension| extension == "wal"))
        .unwrap();
    let bytes = fs::read(&chunk).unwrap();
    fs::write(&chunk, &bytes[..bytes.len() - 12]).unwrap();
    cluster.restart(0);
    assert_eq!(cluster.status(cluster.leader())["operation_count"], 2);
}

#[test]
fn a_corrupt_or_missing_snapshot_is_refused() {
    let mut cluster = start(1, "fsync");
    write(&cluster, 0..45);
    wait_for_purge(&cluster);
    write(&cluster, 45..46); // Syncs the purge.
    cluster.kill(0);
    let snapshot = cluster.directory(0).join("snapshot");
    let mut bytes = fs::read(&snapshot).unwrap();
    bytes[100] ^= 1;
    fs::write(&snapshot, bytes).unwrap();
    assert!(cluster.failed_restart(0).contains("the snapshot is corrupt"));
    fs::remove_file(snapshot).unwrap();
    assert!(cluster.failed_restart(0).contains("the snapshot is missing"));
}
