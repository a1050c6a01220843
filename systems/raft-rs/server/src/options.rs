// SPDX-License-Identifier: Apache-2.0
use std::time::Duration;

use clap::builder::BoolishValueParser;
use clap::ArgAction::Set;
use clap::{value_parser, Parser};
use raft::{Config, ReadOnlyOption};
use raftperf_wire::ReadMode;

/// As in TiKV and in the library's defaults.
const HEARTBEAT_TICKS: u32 = 2;

/// One node of a raft-rs cluster.
#[derive(Clone, Debug, Parser)]
#[command(name = "raftperf-raft-rs-server", version, args_override_self = true)]
#[command(mut_arg("nodes", |nodes| nodes.default_value("127.0.0.1:9800")))]
#[command(mut_arg("raft_listen", |address| address.default_value("127.0.0.1:10800")))]
pub struct Options {
    #[command(flatten)]
    pub common: raftperf_wire::Options,
    /// Heartbeat interval; half of it is the resolution of all Raft timers
    #[arg(long, value_parser = humantime::parse_duration, default_value = "100ms")]
    pub heartbeat: Duration,
    /// Election timeout, randomised up to twice this
    #[arg(long, value_parser = humantime::parse_duration, default_value = "1s")]
    pub election_timeout: Duration,
    /// A node polls the others before it starts an election
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "on")]
    pub pre_vote: bool,
    /// A leader that has lost its quorum steps down
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "on")]
    pub check_quorum: bool,
    /// A leader that no longer votes steps down, which the library leaves to its user
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "on")]
    pub step_down_on_removal: bool,
    /// Messages with entries in flight to one follower
    #[arg(long, value_parser = value_parser!(u16).range(1..), default_value = "256")]
    pub inflight_messages: u16,
    /// Bytes of entries in one message to a follower
    #[arg(long, default_value_t = 1 << 20)]
    pub message_size: u64,
    /// New entries join a message that has not been sent yet
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "off")]
    pub batch_append: bool,
    /// Followers learn of a commit only with the next append or heartbeat
    #[arg(long, value_parser = BoolishValueParser::new(), action = Set, default_value = "on")]
    pub skip_commit_broadcast: bool,
    /// How a read is made linearizable
    #[arg(long, value_enum, default_value = "read-index")]
    pub read_mode: ReadMode,
    /// How long the state machine takes for each write, without using the CPU
    #[arg(long, value_parser = humantime::parse_duration, default_value = "0s")]
    pub apply_time: Duration,
    /// Applied entries between two compactions of the log
    #[arg(long, value_parser = value_parser!(u64).range(1..), default_value = "100000")]
    pub snapshot_threshold: u64,
    /// Entries kept for followers that lag
    #[arg(long, default_value_t = 10_000)]
    pub snapshot_trailing: u64,
    /// Writes in flight above which the leader returns busy
    #[arg(long, value_parser = value_parser!(u32).range(1..), default_value = "4096")]
    pub pending_max: u32,
}

impl Options {
    pub fn tick(&self) -> Duration {
        self.heartbeat / HEARTBEAT_TICKS
    }

    /// TiKV's settings, but for its timers.
    pub fn config(&self) -> Result<Config, String> {
        if self.heartbeat < Duration::from_millis(2) || self.election_timeout < 2 * self.heartbeat {
            return Err("--heartbeat must be between 2ms and half of --election-timeout".into());
        }
        if self.read_mode == ReadMode::Lease && !self.check_quorum {
            return Err("--read-mode lease needs --check-quorum on".into());
        }
        Ok(Config {
            id: crate::members::raft_id(self.common.member()),
            heartbeat_tick: HEARTBEAT_TICKS as usize,
            election_tick: (self.election_timeout.as_nanos() / self.tick().as_nanos()) as usize,
            max_size_per_msg: self.message_size,
            max_inflight_msgs: self.inflight_messages.into(),
            max_committed_size_per_ready: 16 << 20,
            check_quorum: self.check_quorum,
            pre_vote: self.pre_vote,
            batch_append: self.batch_append,
            skip_bcast_commit: self.skip_commit_broadcast,
            read_only_option: match self.read_mode {
                ReadMode::Lease => ReadOnlyOption::LeaseBased,
                ReadMode::ReadIndex | ReadMode::Log => ReadOnlyOption::Safe,
            },
            ..Config::default()
        })
    }
}
