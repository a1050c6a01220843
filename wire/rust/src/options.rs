// SPDX-License-Identifier: Apache-2.0
//! The options of every server, which flattens them into its own.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ValueEnum};
use serde::Serialize;

use crate::{node_of, MemberId, NodeId};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Durability {
    /// Nothing is written, as in raftperf's class no-log; a restarted node has lost its log and vote
    Memory,
    /// Entries are written to --dir without a sync
    PageCache,
    /// Entries are written to --dir and synced
    Fsync,
}

/// For a server's `--read-mode`.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub enum ReadMode {
    /// A read waits for a round of the leader's heartbeats
    ReadIndex,
    /// A read trusts the leader's lease
    Lease,
    /// Each read is an entry of the log, so only the leader serves it
    Log,
}

#[derive(Clone, Debug, Args)]
#[group(skip)]
pub struct Options {
    /// Index of this node in --nodes, from 0
    #[arg(long, default_value_t = 0)]
    pub node: NodeId,
    /// Client addresses of all nodes, host:port,host:port,...
    #[arg(long, value_delimiter = ',', default_value = "127.0.0.1:21001")]
    pub nodes: Vec<String>,
    /// How many of --nodes are the first members; all if it is not given
    #[arg(long)]
    pub founders: Option<usize>,
    /// The id of this node as a new member, which founds no cluster
    #[arg(long)]
    pub join_as: Option<MemberId>,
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
    /// Tokio worker threads; 0: one for each core
    #[arg(long, value_parser = clap::value_parser!(u64).range(0..=64), default_value = "1")]
    pub threads: u64,
    /// How long SIGTERM waits for the open requests
    #[arg(long, value_parser = humantime::parse_duration, default_value = "2s")]
    pub drain_timeout: Duration,
    /// Repeated in the ready line and in status
    #[arg(long, default_value_t = 0)]
    pub run_token: u64,
}

impl Options {
    pub fn member(&self) -> MemberId {
        self.join_as.unwrap_or(self.node)
    }

    /// The client addresses of the first members.
    pub fn first_members(&self) -> &[String] {
        &self.nodes[..self.founders.unwrap_or(usize::MAX).clamp(1, self.nodes.len())]
    }

    /// Where this node's clients connect. An error names the option and what is allowed.
    pub(crate) fn client_address(&self) -> Result<&str, String> {
        let own = usize::try_from(self.node).ok().and_then(|node| self.nodes.get(node));
        let own = own.ok_or_else(|| {
            let last = self.nodes.len() - 1;
            format!("--node {} is not in --nodes; allowed: 0 to {last}", self.node)
        })?;
        if node_of(self.member()) != self.node {
            return Err("--join-as must be --node plus a multiple of 1000".into());
        }
        let address = self.listen.as_ref().unwrap_or(own);
        split("--listen", address)?;
        Ok(address)
    }

    /// The raft address of the node whose clients use `address`.
    pub fn raft_address(&self, address: &str) -> Result<String, String> {
        let offset = split("--raft-listen", &self.raft_listen)?.1
            - split("--listen", self.client_address()?)?.1;
        let (host, port) = split("--nodes", address)?;
        Ok(format!("{host}:{}", port + offset))
    }
}

fn split<'a>(option: &str, address: &'a str) -> Result<(&'a str, i32), String> {
    let parts = address.rsplit_once(':');
    parts
        .and_then(|(host, port)| Some((host, port.parse::<u16>().ok()?.into())))
        .ok_or_else(|| format!("{option} {address}: must be host:port, e.g. 127.0.0.1:21001"))
}

#[cfg(test)]
pub(crate) mod tests {
    use clap::{Command, FromArgMatches};

    use super::*;

    pub fn parse(words: &[&str]) -> Options {
        let command = Options::augment_args(Command::new("server").no_binary_name(true));
        Options::from_arg_matches(&command.get_matches_from(words)).unwrap()
    }

    #[test]
    fn the_raft_port_lies_at_the_same_distance_everywhere() {
        let options = parse(&[]);
        assert_eq!(options.raft_address("127.0.0.1:21002").unwrap(), "127.0.0.1:22002");
        assert_eq!(options.raft_address("[::1]:21001").unwrap(), "[::1]:22001");
        assert!(options.raft_address("nonsense").unwrap_err().contains("must be host:port"));
        let below = parse(&["--listen", "0.0.0.0:15", "--raft-listen", "0.0.0.0:10"]);
        assert_eq!(below.raft_address("node-1.example:10").unwrap(), "node-1.example:5");
    }
}
