// SPDX-License-Identifier: Apache-2.0
//! raftperf-raft-rs-server: TiKV's raft-rs as a system under test. README.md says how to run it.

mod driver;
mod members;
mod node;
mod options;
mod requests;
mod storage;

use clap::Parser;

use crate::node::Node;
use crate::options::Options;

fn main() {
    let options = Options::parse();
    raftperf_wire::run("raft-rs", &options.common, Node::start(&options));
}
