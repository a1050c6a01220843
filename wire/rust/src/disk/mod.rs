// SPDX-License-Identifier: Apache-2.0
//! Persistent storage for the durability classes `fsync` and `page-cache`: a log and a snapshot.
//! An error after startup ends the process with its message.

mod recovery;
mod snapshot_file;
#[cfg(test)]
mod tests;
mod wal;

use std::fmt::Debug;
use std::fs::{self, File};
use std::io;
use std::path::Path;

use serde::de::DeserializeOwned;
use serde::Serialize;

pub use snapshot_file::SnapshotFile;
pub use wal::Wal;

use crate::{Durability, Options};

/// A value that is stored in postcard's format.
pub trait Stored: Serialize + DeserializeOwned + Clone + Debug + Send + Sync + 'static {}

impl<T: Serialize + DeserializeOwned + Clone + Debug + Send + Sync + 'static> Stored for T {}

/// What a library stores. Implement it for an empty type.
pub trait Format: Clone + Debug + Default + Eq + Send + Sync + 'static {
    /// Names an entry. It grows along the log.
    type Id: Stored + Ord;
    type Entry: Stored;
    /// It never decreases.
    type Vote: Stored + Eq + PartialOrd;
    /// The default is the empty state.
    type Snapshot: Stored + Default;

    fn index(id: &Self::Id) -> u64;

    /// The index of the last entry that `snapshot` covers.
    fn covered(snapshot: &Self::Snapshot) -> Option<u64>;
}

/// A handle; its clones are the same files.
#[derive(Clone)]
pub struct Disk<F: Format> {
    pub wal: Wal<F>,
    pub snapshots: SnapshotFile<F>,
}

/// What a node finds at its start.
pub struct Recovered<F: Format> {
    /// `None` in class `memory`.
    pub disk: Option<Disk<F>>,
    pub snapshot: F::Snapshot,
    pub vote: Option<F::Vote>,
    pub purged: Option<F::Id>,
    /// Without a gap, from the one after `purged`.
    pub entries: Vec<(F::Id, F::Entry)>,
}

/// Creates the storage that `options` ask for, or recovers what is there. At most `group_max`
/// entries share one flush.
pub fn open<F: Format>(options: &Options, group_max: usize) -> Result<Recovered<F>, String> {
    match (options.durability, &options.dir) {
        (Durability::Memory, _) => Ok(Recovered {
            disk: None,
            snapshot: F::Snapshot::default(),
            vote: None,
            purged: None,
            entries: Vec::new(),
        }),
        (_, None) => Err("--durability needs a data directory; add --dir PATH".into()),
        (durability, Some(directory)) => recover(directory, durability, group_max)
            .map_err(|error| format!("cannot open {}: {error}", directory.display())),
    }
}

fn recover<F: Format>(
    directory: &Path,
    durability: Durability,
    group_max: usize,
) -> io::Result<Recovered<F>> {
    let log_directory = directory.join("log");
    fs::create_dir_all(&log_directory)?;
    // New directories must survive a power loss, and so must the last rename of the snapshot.
    for parent in directory.canonicalize()?.ancestors().take(2) {
        File::open(parent)?.sync_all()?;
    }
    let (snapshots, snapshot) = SnapshotFile::<F>::open(directory)?;
    let log = wal::Log::<F>::open(&log_directory, durability, group_max)?;
    let (vote, purged) = (log.vote(), log.purged());
    if purged.as_ref().map(F::index) > F::covered(&snapshot) {
        return Err(io::Error::other("the snapshot is missing or older than the log"));
    }
    let entries = log.entries()?;
    let disk = Some(Disk { wal: log.start(), snapshots });
    Ok(Recovered { disk, snapshot, vote, purged, entries })
}

impl<F: Format> Disk<F> {
    /// Drops the entries up to and including `upto`, once a synced snapshot covers them.
    pub async fn purge(&self, upto: F::Id) {
        self.snapshots.covers(F::index(&upto)).await;
        self.wal.purge(upto).await;
    }
}
