// SPDX-License-Identifier: Apache-2.0
//! What the servers in Rust share. A server implements [`Raft`] for its library, keeps a [`State`]
//! and calls [`run`]; [`disk`] and [`peers`] supply the storage and transport that it may lack.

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
#[cfg(test)]
mod vectors;

pub use entries::Entries;
pub use members::{node_of, Change, MemberId, Members};
pub use options::{Durability, Options};
pub use raft::{NodeId, Raft, Refusal, Role, Status, Written};
pub use run::{fail, run, Stop};
pub use session::serve;
pub use state::{Compared, Operation, State};
