// SPDX-License-Identifier: Apache-2.0
//! Three real nodes over HTTP: upstream's API to the letter, leadership, a follower that comes
//! back with nothing.

use std::time::{Duration, Instant};

use crate::nodes::{eventually, Cluster};
use serde_json::{json, Value};

fn set(key: &str, value: &str) -> String {
    json!({"Set": {"key": key, "value": value}}).to_string()
}

#[test]
fn speaks_upstreams_json() {
    let cluster = Cluster::start(3, &["--bootstrap", "--pin-leader", "on"]);
    let leader = cluster.leader();
    assert_eq!(leader, 0, "the node that made the cluster leads it");
    let (status, body) = cluster.post(0, "/write", &set("foo", "bar"));
    let written = serde_json::from_str::<Value>(&body).unwrap();
    let index = written["Ok"]["log_id"]["index"].as_u64().unwrap();
    let expected = format!(
        r#"{{"Ok":{{"log_id":{{"leader_id":{{"term":1,"node_id":0}},"index":{index}}},"data":{{"value":"bar"}},"membership":null}}}}"#
    );
    assert_eq!((status, body), (200, expected));

    eventually("followers know the leader", || cluster.agree());
    let address = cluster.address(0);
    let expected = format!(
        r#"{{"Err":{{"APIError":{{"ForwardToLeader":{{"leader_id":0,"leader_node":{{"addr":"{address}"}},"reason":"NotLeader"}}}}}}}}"#
    );
    assert_eq!(cluster.post(1, "/write", &set("foo", "bar")), (200, expected));
    let bar = (200, r#"{"Ok":"bar"}"#.to_owned());
    assert_eq!(cluster.post(0, "/consistent_read", r#""foo""#), bar);
    assert_eq!(cluster.post(2, "/read", r#""foo""#), bar);
    assert_eq!(cluster.post(0, "/read", r#""no""#), (200, r#"{"Ok":""}"#.to_owned()));

    let metrics = serde_json::from_str::<Value>(&cluster.get(1, "/metrics").1).unwrap();
    assert_eq!(metrics["Ok"]["current_leader"], 0);
    assert_eq!(cluster.post(0, "/write", r#"{"Sot":1}"#).0, 400);
    assert_eq!(cluster.get(0, "/write").0, 404);
}

#[test]
fn takes_values_of_16_mib() {
    // Without optimisation, such a value occupies a node for seconds.
    let options = ["--bootstrap", "--election-timeout", "60s", "--heartbeat", "10s"];
    let cluster = Cluster::start(1, &options);
    assert_eq!(cluster.leader(), 0);
    let value = "x".repeat(16 << 20);
    assert!(cluster.post(0, "/write", &set("big", &value)).1.starts_with(r#"{"Ok""#));
    assert!(cluster.post(0, "/consistent_read", r#""big""#).1 == format!(r#"{{"Ok":"{value}"}}"#));
    assert!(cluster.post(0, "/raftperf/append", &value).1.starts_with(r#"{"Ok""#));
    assert_eq!(cluster.post(0, "/raftperf/append", &"x".repeat((17 << 20) + 1)).0, 413);
}

#[test]
fn a_follower_serves_a_read_only_when_it_has_caught_up() {
    let cluster = Cluster::start(3, &["--bootstrap", "--pin-leader", "on"]);
    assert_eq!(cluster.leader(), 0);
    let read = |node| cluster.post(node, "/consistent_read", r#""key""#).1;
    let delay = |body| cluster.post(1, "/raftperf/delay-apply", body);
    assert_eq!(delay("3600000000000"), (200, "0".to_owned()));
    assert!(cluster.post(0, "/write", &set("key", "new")).1.starts_with(r#"{"Ok""#));
    eventually("node 2 serves it", || read(2) == r#"{"Ok":"new"}"#);
    assert!(read(1).contains("ForwardToLeader"));
    eventually("the write waits", || delay("3600000000000").1 == "1");
    assert_eq!(delay("0"), (200, "1".to_owned()));
    eventually("node 1 serves it", || read(1) == r#"{"Ok":"new"}"#);
    for wrong in ["", "-1", "1.5", "5ms", "18446744073709551616"] {
        assert_eq!(delay(wrong).0, 400, "{wrong}");
    }
}

#[test]
fn only_a_lease_serves_reads_without_a_quorum() {
    for (mode, is_served) in [("lease", true), ("read-index", false)] {
        let options = ["--bootstrap", "--election-timeout", "5s", "--read-mode", mode];
        let mut cluster = Cluster::start(2, &options);
        assert_eq!(cluster.leader(), 0);
        let read = |cluster: &Cluster, node| cluster.post(node, "/consistent_read", r#""""#).1;
        eventually("the follower serves it", || read(&cluster, 1) == r#"{"Ok":""}"#);
        cluster.kill(1);
        assert_eq!(read(&cluster, 0) == r#"{"Ok":""}"#, is_served, "{mode}");
        eventually("the lease is over", || read(&cluster, 0).starts_with(r#"{"Err""#));
    }
}

#[test]
fn a_read_in_the_log_is_an_entry_but_no_write() {
    let cluster = Cluster::start(2, &["--bootstrap", "--pin-leader", "on", "--read-mode", "log"]);
    assert_eq!(cluster.leader(), 0);
    let index = cluster.status(0)["applied_index"].as_u64().unwrap();
    cluster.post(0, "/raftperf/delay-apply", "3600000000000");
    assert_eq!(cluster.post(0, "/consistent_read", r#""""#).1, r#"{"Ok":""}"#);
    assert!(cluster.post(1, "/consistent_read", r#""""#).1.contains("ForwardToLeader"));
    let status = cluster.status(0);
    assert_eq!(status["applied_index"], index + 1);
    assert_eq!(status["operation_count"], 0);
}

#[test]
fn a_write_takes_the_apply_time_which_is_no_delay() {
    let cluster = Cluster::start(1, &["--bootstrap", "--apply-time", "200ms"]);
    assert_eq!(cluster.leader(), 0);
    let start = Instant::now();
    assert!(cluster.post(0, "/write", &set("a", "b")).1.starts_with(r#"{"Ok""#));
    assert!(start.elapsed() >= Duration::from_millis(200));
    assert_eq!(cluster.post(0, "/raftperf/delay-apply", "0"), (200, "0".to_owned()));
}

/// As upstream's own walk-through does it.
#[test]
fn grows_from_one_node_at_run_time() {
    let cluster = Cluster::start(3, &["--pin-leader", "on"]);
    assert_eq!(cluster.post(0, "/init", "[]"), (200, r#"{"Ok":null}"#.to_owned()));
    assert_eq!(cluster.leader(), 0);
    for node in [1, 2] {
        let learner = json!([node, cluster.address(node)]).to_string();
        let (_, body) = cluster.post(0, "/add-learner", &learner);
        assert!(body.starts_with(r#"{"Ok":{"log_id""#), "{body}");
    }
    let (_, body) = cluster.post(0, "/change-membership", "[0,1,2]");
    assert!(body.contains(r#""configs":[[0,1,2]]"#), "{body}");
    assert!(cluster.post(0, "/write", &set("a", "b")).1.starts_with(r#"{"Ok""#));
    eventually("all agree", || cluster.agree());
}

#[test]
fn hands_leadership_over_and_loses_nothing_with_a_leader() {
    let mut cluster = Cluster::start(3, &["--bootstrap"]);
    // Asked again until it leads: where the machine stands still, another node may be elected.
    eventually("node 2 leads and commits", || {
        cluster.post(cluster.leader(), "/raftperf/transfer-leader", r#"{"node":2}"#);
        cluster.post(2, "/write", &set("kept", "yes")).1.starts_with(r#"{"Ok""#)
    });
    cluster.kill(2);
    eventually("the next leader has it", || {
        cluster.post(cluster.leader(), "/consistent_read", r#""kept""#).1 == r#"{"Ok":"yes"}"#
    });
}

#[test]
fn a_node_that_lost_everything_gets_a_snapshot() {
    let options = "--bootstrap --pin-leader on --snapshot-threshold 10 --snapshot-trailing 5";
    let mut cluster = Cluster::start(3, &options.split(' ').collect::<Vec<_>>());
    assert_eq!(cluster.leader(), 0);
    cluster.kill(1);
    for i in 0..100 {
        assert!(cluster.post(0, "/write", &set(&i.to_string(), "x")).1.starts_with(r#"{"Ok""#));
    }
    eventually("the log is purged", || {
        let metrics = serde_json::from_str::<Value>(&cluster.get(0, "/metrics").1).unwrap();
        metrics["Ok"]["purged"]["index"].as_u64() > Some(50)
    });
    cluster.restart(1);
    eventually("node 1 has caught up", || cluster.agree());
    assert_eq!(cluster.status(1)["operation_count"], 100);
    assert_eq!(cluster.post(1, "/read", r#""0""#).1, r#"{"Ok":"x"}"#);
}

#[test]
fn pinned_leadership_stays_where_it_was() {
    let mut cluster =
        Cluster::start(3, &["--bootstrap", "--pin-leader", "on", "--election-timeout", "300ms"]);
    assert_eq!(cluster.leader(), 0);
    eventually("followers know the term", || cluster.agree());
    let term = cluster.status(1)["term"].clone();
    assert_eq!(cluster.post(1, "/raftperf/transfer-leader", r#"{"node":2}"#).0, 503);
    assert_eq!(cluster.post(0, "/raftperf/transfer-leader", r#"{"node":9}"#).0, 503);
    cluster.kill(0);
    std::thread::sleep(Duration::from_millis(1500));
    for node in [1, 2] {
        assert_eq!(cluster.status(node)["role"], "follower");
        assert_eq!(cluster.status(node)["term"], term);
    }
}
