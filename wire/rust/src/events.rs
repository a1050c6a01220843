// SPDX-License-Identifier: Apache-2.0
//! A node's log: one line of JSON on standard error for each event.

use std::time::{SystemTime, UNIX_EPOCH};

use serde_json::{json, Value};

use crate::{NodeId, Role};

/// Logs each change of a node's role, term or leader.
#[derive(Default)]
pub struct Roles(Option<(Role, u64, Option<NodeId>)>);

impl Roles {
    pub fn observe(&mut self, role: Role, term: u64, leader: Option<NodeId>) {
        let now = (role, term, leader);
        if self.0.replace(now) != Some(now) {
            log("role", json!({"role": role, "term": term, "leader": leader}));
        }
    }
}

/// The library has taken on a configuration, which it spells in its own way.
pub fn members(configuration: &impl std::fmt::Debug) {
    log("members", json!({ "library": format!("{configuration:?}") }));
}

/// The node copies its state for a snapshot.
pub fn snapshot(index: u64) {
    log("snapshot", json!({ "index": index }));
}

/// The node has replaced its state with its leader's.
pub fn snapshot_installed(index: u64) {
    log("snapshot_installed", json!({ "index": index }));
}

/// REQUIRES: `fields` is an object.
pub(crate) fn log(event: &str, mut fields: Value) {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    fields["event"] = event.into();
    fields["unix_ms"] = (now.as_millis() as u64).into();
    // Standard error is unbuffered: formatting into it would take a system call for each token.
    let line = format!("{fields}\n");
    eprint!("{line}");
}
