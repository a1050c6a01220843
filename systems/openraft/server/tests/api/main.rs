// SPDX-License-Identifier: Apache-2.0
//! What `raftperf verify` does not check: the HTTP API, the options and recovery in detail.

mod cluster;
mod nodes;
mod process;
mod restart;
