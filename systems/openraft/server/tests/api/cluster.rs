// SPDX-License-Identifier: Apache-2.0
//! Three real nodes over HTTP: upstream's API to the letter, leadership, a follower that comes
//! back with nothing.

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
    assert_eq!(cluster.post(0, "/write", &set("big", &"x".repeat(3 << 20))).0, 413);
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
    std::thread::sleep(std::time::Duration::from_millis(1500));
    for node in [1, 2] {
        assert_eq!(cluster.status(node)["role"], "follower");
        assert_eq!(cluster.status(node)["term"], term);
    }
}
