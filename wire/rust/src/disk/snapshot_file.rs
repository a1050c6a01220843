// SPDX-License-Identifier: Apache-2.0
//! The latest snapshot, in one checksummed file that is replaced atomically.

use std::fs::{self, File};
use std::io::{self, Write};
use std::marker::PhantomData;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use tokio::sync::watch;

use super::Format;
use crate::fail;

const NAME: &str = "snapshot";

#[derive(Clone)]
pub struct SnapshotFile<F> {
    /// Locked while writing: a local snapshot can overlap with one from the leader.
    directory: Arc<Mutex<PathBuf>>,
    /// The last index that the synced snapshot covers.
    saved: watch::Sender<Option<u64>>,
    format: PhantomData<F>,
}

impl<F: Format> SnapshotFile<F> {
    /// Also returns the saved snapshot, which is empty on the first start.
    pub(super) fn open(directory: &Path) -> io::Result<(Self, F::Snapshot)> {
        let snapshot = match fs::read(directory.join(NAME)) {
            Ok(bytes) => decode::<F>(&bytes).ok_or(io::Error::other("the snapshot is corrupt"))?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => F::Snapshot::default(),
            Err(error) => return Err(error),
        };
        let saved = watch::Sender::new(F::covered(&snapshot));
        let directory = Arc::new(Mutex::new(directory.to_owned()));
        Ok((Self { directory, saved, format: PhantomData }, snapshot))
    }

    /// Returns once `snapshot`, or a newer one, is synced. Another thread does the work.
    pub async fn save(&self, snapshot: F::Snapshot) {
        let file = self.clone();
        match tokio::task::spawn_blocking(move || file.write(&snapshot)).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => fail(format!("cannot write the snapshot: {error}")),
            Err(_) => std::future::pending().await, // The process is ending.
        }
    }

    pub(super) async fn covers(&self, index: u64) {
        let _ = self.saved.subscribe().wait_for(|saved| *saved >= Some(index)).await;
    }

    fn write(&self, snapshot: &F::Snapshot) -> io::Result<()> {
        let directory = self.directory.lock().expect("a panic aborts the process");
        if F::covered(snapshot) <= *self.saved.borrow() {
            return Ok(());
        }
        let mut bytes = postcard::to_stdvec(snapshot).map_err(io::Error::other)?;
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        let temporary = directory.join(NAME).with_extension("new");
        let mut file = File::create(&temporary)?;
        file.write_all(&bytes)?;
        file.sync_all()?;
        fs::rename(temporary, directory.join(NAME))?;
        File::open(&*directory)?.sync_all()?;
        self.saved.send_replace(F::covered(snapshot));
        Ok(())
    }
}

fn decode<F: Format>(bytes: &[u8]) -> Option<F::Snapshot> {
    let (body, checksum) = bytes.split_last_chunk()?;
    if crc32fast::hash(body) != u32::from_le_bytes(*checksum) {
        return None;
    }
    postcard::from_bytes(body).ok()
}
