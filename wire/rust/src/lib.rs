// SPDX-License-Identifier: Apache-2.0
//! What the servers in Rust share. A server implements [`Raft`] for its library, keeps a [`State`]
//! and calls [`run`]; [`disk`] and [`peers`] supply the storage and transport that it may lack.

mod apply_time;
pub mod checksum;
pub mod disk;
mod entries;
pub mod events;
mod frame;
mod handover;
mod ledger;
mod members;
mod options;
pub mod peers;
mod raft;
mod run;
mod session;
mod state;
mod store;
#[cfg(test)]
mod vectors;

pub use apply_time::{ApplyTime, Pacer};
pub use entries::Entries;
pub use members::{node_of, Change, MemberId, Members};
pub use options::{Durability, Options, ReadMode};
pub use raft::{NodeId, Raft, Refusal, Role, Status, Written};
pub use run::{fail, run, Stop};
pub use session::serve;
pub use state::{Compared, Operation, State};
