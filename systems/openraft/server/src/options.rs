// SPDX-License-Identifier: Apache-2.0
use std::time::Duration;

use clap::builder::BoolishValueParser;
use clap::ArgAction::Set;
use clap::{Parser, ValueEnum};
use raftperf_wire::ReadMode;

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub enum Protocol {
    /// The routes of upstream's key-value example, HTTP/1.1 with keep-alive
    Http,
    /// raftperf's framed protocol, wire/SPEC.md
    Wire,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub enum Pin {
    On,
    Off,
}

/// One node of an openraft cluster.
#[derive(Clone, Debug, Parser)]
#[command(name = "raftperf-openraft-server", version, args_override_self = true)]
pub struct Options {
    #[command(flatten)]
    pub common: raftperf_wire::Options,
    /// Writes that share one flush, for page-cache and fsync
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..), default_value = "1024")]
    pub group_max: u16,
    /// Client protocol
    #[arg(long, value_enum, default_value = "http")]
    pub protocol: Protocol,
    /// Node 0 initializes and leads the cluster once all of --nodes respond
    #[arg(long)]
    pub bootstrap: bool,
    /// Only node 0 stands for election by itself: no fail-over
    #[arg(long, value_enum, default_value = "off")]
    pub pin_leader: Pin,
    /// Heartbeat interval, and the time the leader waits for a heartbeat's response
    #[arg(long, value_parser = humantime::parse_duration, default_value = "100ms")]
    pub heartbeat: Duration,
    /// How long followers wait for a silent leader
    #[arg(long, value_parser = humantime::parse_duration, default_value = "1s")]
    pub election_timeout: Duration,
    /// A node polls the others before it starts an election
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "on")]
    pub pre_vote: bool,
    /// A leader that has lost its quorum pauses its heartbeats
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "on")]
    pub check_quorum: bool,
    /// Entries in one message to a follower
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..), default_value = "300")]
    pub batch_max: u64,
    /// Waiting writes that enter the log together
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..), default_value = "4096")]
    pub apply_batch: u64,
    /// Entries that the library passes to its log store in one call
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..), default_value = "4096")]
    pub append_batch: u64,
    /// How a read is made linearizable
    #[arg(long, value_enum, default_value = "read-index")]
    pub read_mode: ReadMode,
    /// How long the state machine takes for each write, without using the CPU
    #[arg(long, value_parser = humantime::parse_duration, default_value = "0s")]
    pub apply_time: Duration,
    /// Applied entries between two purges of the log
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..), default_value = "100000")]
    pub snapshot_threshold: u64,
    /// Entries kept for followers that lag
    #[arg(long, default_value_t = 10_000)]
    pub snapshot_trailing: u64,
    /// Writes in flight above which the leader returns busy to wire clients
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..), default_value = "4096")]
    pub pending_max: u32,
}
