// SPDX-License-Identifier: Apache-2.0
//! Persistent storage for the durability classes `fsync` and `page-cache`.

mod snapshot_file;
mod wal;

use std::fs::{self, File};
use std::io;
use std::path::Path;

pub use snapshot_file::SnapshotFile;
pub use wal::Wal;

use crate::log_store::LogStore;
use crate::options::Options;
use crate::state_machine::StateMachine;

/// Creates the storage in `directory`, or recovers what is there.
pub fn open(directory: &Path, options: &Options) -> io::Result<(LogStore, StateMachine)> {
    let log_directory = directory.join("log");
    fs::create_dir_all(&log_directory)?;
    // New directories must survive a power loss too.
    for parent in directory.canonicalize()?.ancestors().take(2) {
        File::open(parent)?.sync_all()?;
    }
    let (snapshots, state) = SnapshotFile::open(directory)?;
    let wal = Wal::open(&log_directory, options.durability, snapshots.subscribe())?;
    Ok((LogStore::recover(wal, options.node)?, StateMachine::recover(state, snapshots)))
}
