// SPDX-License-Identifier: Apache-2.0
//! The program as raftperf starts and stops it.

use std::net::TcpListener;
use std::process::Command;

use crate::nodes::{Cluster, PROGRAM};

fn refusal(arguments: &[&str]) -> (i32, String) {
    let output = Command::new(PROGRAM).args(arguments).output().unwrap();
    assert!(output.stdout.is_empty());
    let text = String::from_utf8(output.stderr).unwrap();
    (output.status.code().unwrap(), text)
}

#[test]
fn refuses_what_is_taken_or_wrong_in_one_line() {
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = taken.local_addr().unwrap().to_string();
    let (code, text) = refusal(&["--nodes", &address]);
    assert_eq!((code, text.lines().count()), (1, 1), "{text}");
    assert!(text.contains(&address), "{text}");
    let (code, text) = refusal(&["--node", "3", "--nodes", "127.0.0.1:1,127.0.0.1:2"]);
    assert_eq!((code, text.lines().count()), (1, 1), "{text}");
    assert!(text.contains("--node 3 is not in --nodes; allowed: 0 to 1"), "{text}");
    let (code, text) = refusal(&["--nodes", "somewhere"]);
    assert_eq!(code, 1);
    assert!(text.contains("must be host:port"), "{text}");
    // The server listens before it checks its timers, and another test may hold the default ports.
    let any = "127.0.0.1:0";
    let (code, text) = refusal(&["--heartbeat", "2s", "--listen", any, "--raft-listen", any]);
    assert_eq!(code, 1);
    assert!(text.contains("election"), "{text}");
}

#[test]
fn says_when_it_is_ready_and_ends_when_it_is_told() {
    let mut cluster = Cluster::start(1, &["--bootstrap", "--run-token", "18446744073709551615"]);
    assert_eq!(cluster.ready(0)["run_token"], u64::MAX);
    assert_eq!(cluster.ready(0)["durability"], "memory");
    assert_eq!(cluster.leader(), 0);
    assert_eq!(cluster.status(0)["run_token"], "18446744073709551615");
    assert_eq!(cluster.terminate(0), Some(0));
}
