// SPDX-License-Identifier: Apache-2.0
use std::path::PathBuf;
use std::time::Duration;

use clap::{Parser, ValueEnum};
use serde::Serialize;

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

#[derive(Clone, Copy, Debug, PartialEq, Serialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Durability {
    /// Nothing is written; a restarted node has lost its log and vote
    Memory,
    /// Entries are written to --dir without a sync
    PageCache,
    /// Entries are written to --dir and synced
    Fsync,
}

/// One node of an openraft cluster.
#[derive(Clone, Debug, Parser)]
#[command(name = "raftperf-openraft-server", version, args_override_self = true)]
pub struct Options {
    /// Index of this node in --nodes, from 0
    #[arg(long, default_value_t = 0)]
    pub node: u64,
    /// Client addresses of all nodes, host:port,host:port,...
    #[arg(long, value_delimiter = ',', default_value = "127.0.0.1:21001")]
    pub nodes: Vec<String>,
    /// Where clients connect, host:port; this node's address in --nodes if it is not given
    #[arg(long)]
    pub listen: Option<String>,
    /// Where the other nodes connect; on every node at the same distance from its client port
    #[arg(long, default_value = "127.0.0.1:22001")]
    pub raft_listen: String,
    /// How an entry is stored before it is acknowledged
    #[arg(long, value_enum, default_value = "memory")]
    pub durability: Durability,
    /// Data directory, for page-cache and fsync
    #[arg(long)]
    pub dir: Option<PathBuf>,
    /// Writes that share one log entry and one flush, for page-cache and fsync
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
    /// Heartbeat interval, and the time the leader waits for a follower's response
    #[arg(long, value_parser = humantime::parse_duration, default_value = "100ms")]
    pub heartbeat: Duration,
    /// How long followers wait for a silent leader
    #[arg(long, value_parser = humantime::parse_duration, default_value = "1s")]
    pub election_timeout: Duration,
    /// Entries in one message to a follower
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..), default_value = "300")]
    pub batch_max: u64,
    /// Applied entries between two purges of the log
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..), default_value = "1000")]
    pub snapshot_threshold: u64,
    /// Entries kept for followers that lag
    #[arg(long, default_value_t = 10_000)]
    pub snapshot_trailing: u64,
    /// Tokio worker threads
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=64), default_value = "1")]
    pub threads: u64,
    /// How long SIGTERM waits for the open requests
    #[arg(long, value_parser = humantime::parse_duration, default_value = "2s")]
    pub drain_timeout: Duration,
    /// Repeated in the ready line and in status
    #[arg(long, default_value_t = 0)]
    pub run_token: u64,
}

impl Options {
    /// The address of clients, and how far the raft port lies from its port. An error names
    /// the option, the value and what is allowed.
    pub fn addresses(&self) -> Result<(String, i32), String> {
        let own = usize::try_from(self.node).ok().and_then(|node| self.nodes.get(node));
        let own = own.ok_or_else(|| {
            format!(
                "--node {} is not in --nodes; allowed: 0 to {}",
                self.node,
                self.nodes.len() - 1
            )
        })?;
        let listen = self.listen.as_ref().unwrap_or(own).clone();
        let offset = port_of("--raft-listen", &self.raft_listen)? - port_of("--listen", &listen)?;
        Ok((listen, offset))
    }
}

fn port_of(option: &str, address: &str) -> Result<i32, String> {
    let port = address.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
    port.map(i32::from)
        .ok_or_else(|| format!("{option} {address}: must be host:port, e.g. 127.0.0.1:21001"))
}
