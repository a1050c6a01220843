// SPDX-License-Identifier: Apache-2.0
//! What `raftperf verify` does not check: the read modes, and applying behind the Raft task.

mod nodes;

use std::process::Command;
use std::time::{Duration, Instant};

use nodes::{eventually, Cluster, NOT_LEADER, OK, PROGRAM};

#[test]
fn a_follower_serves_a_read_only_when_it_has_caught_up() {
    let cluster = Cluster::start("--read-mode read-index");
    let [leader, slow, other] = cluster.roles();
    assert_eq!(cluster.delay_apply(slow, u64::MAX), 0);
    assert_eq!(cluster.put(leader, b"new"), OK);
    eventually("a follower serves it", || cluster.get_value(other) == (OK, b"new".into()));
    assert_eq!(cluster.get_value(slow).0, NOT_LEADER);
    assert_eq!(cluster.delay_apply(slow, 0), 1);
    eventually("the other serves it", || cluster.get_value(slow) == (OK, b"new".into()));
}

#[test]
fn only_a_lease_serves_reads_without_a_quorum() {
    for (mode, status) in [("lease", OK), ("read-index", NOT_LEADER)] {
        let mut cluster = Cluster::start(&format!("--election-timeout 2s --read-mode {mode}"));
        let [leader, first, second] = cluster.roles();
        eventually("a follower serves it", || cluster.get_value(first) == (OK, b"first".into()));
        cluster.kill(first);
        cluster.kill(second);
        assert_eq!(cluster.get_value(leader).0, status, "{mode}");
        eventually("the leader steps down", || cluster.get_value(leader).0 == NOT_LEADER);
    }
}

#[test]
fn a_read_in_the_log_is_an_entry_but_no_write() {
    let cluster = Cluster::start("--read-mode log");
    let [leader, follower, _] = cluster.roles();
    let [index, count, checksum] = cluster.progress(leader);
    cluster.delay_apply(leader, u64::MAX);
    assert_eq!(cluster.get_value(leader), (OK, b"first".into()));
    assert_eq!(cluster.get_value(follower).0, NOT_LEADER);
    assert_eq!(cluster.progress(leader), [index + 1, count, checksum]);
}

#[test]
fn a_lease_needs_check_quorum() {
    let options =
        "--read-mode lease --check-quorum off --listen 127.0.0.1:0 --raft-listen 127.0.0.1:0";
    let output = Command::new(PROGRAM).args(options.split(' ')).output().unwrap();
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&output.stderr).contains("needs --check-quorum on"));
}

#[test]
fn a_leader_outlasts_a_write_that_takes_longer_than_an_election() {
    let cluster = Cluster::start("--apply-time 2500ms");
    let [leader, ..] = cluster.roles();
    let start = Instant::now();
    assert_eq!(cluster.put(leader, b"slow"), OK);
    assert!(start.elapsed() >= Duration::from_millis(2500));
    assert_eq!(cluster.get_value(leader), (OK, b"slow".into()));
    assert_eq!(cluster.delay_apply(leader, 0), 0);
}

#[test]
fn a_snapshot_replaces_the_writes_that_wait() {
    let cluster =
        Cluster::start("--snapshot-threshold 2 --snapshot-trailing 0 --inflight-messages 1");
    let [leader, slow, _] = cluster.roles();
    cluster.delay_apply(slow, u64::MAX);
    assert_eq!(cluster.put(leader, b"waits"), OK);
    eventually("the write waits", || cluster.delay_apply(slow, u64::MAX) == 1);
    cluster.signal(slow, "STOP");
    (0..20).for_each(|value| assert_eq!(cluster.put(leader, &[value]), OK));
    cluster.signal(slow, "CONT");
    eventually("it has the snapshot", || cluster.agree());
    cluster.delay_apply(slow, 0);
    assert_eq!(cluster.put(leader, b"last"), OK);
    eventually("all agree", || cluster.agree());
}
