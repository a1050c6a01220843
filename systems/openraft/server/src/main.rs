// SPDX-License-Identifier: Apache-2.0
//! raftperf-openraft-server: openraft as a system under test. README.md says how to run it.

mod http;
mod leadership;
mod log_store;
mod members;
mod node;
mod options;
mod peers;
mod state_machine;
mod types;

use clap::Parser;

use crate::node::Node;
use crate::options::Options;

fn main() {
    let options = Options::parse();
    raftperf_wire::run("openraft", &options.common, Node::start(&options));
}
