// SPDX-License-Identifier: Apache-2.0
//! The latest snapshot, in one file that is replaced atomically.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use tokio::sync::watch;

use crate::state_machine::State;
use crate::types::LogId;

const NAME: &str = "snapshot";

#[derive(Clone)]
pub struct SnapshotFile {
    /// Locked while writing: a local snapshot can overlap with one from the leader.
    directory: Arc<Mutex<PathBuf>>,
    saved: watch::Sender<Option<LogId>>,
}

impl SnapshotFile {
    /// Also returns the saved state, which is empty on the first start.
    pub fn open(directory: &Path) -> io::Result<(Self, State)> {
        let state: State = match fs::read(directory.join(NAME)) {
            Ok(bytes) => decode(&bytes).ok_or(io::Error::other("the snapshot is corrupt"))?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => State::default(),
            Err(error) => return Err(error),
        };
        let saved = watch::Sender::new(state.last_applied());
        Ok((Self { directory: Arc::new(Mutex::new(directory.to_owned())), saved }, state))
    }

    /// The last entry that the synced snapshot covers.
    pub fn subscribe(&self) -> watch::Receiver<Option<LogId>> {
        self.saved.subscribe()
    }

    /// Returns once `state`, or a newer one, is synced.
    pub async fn save(&self, state: State) -> io::Result<()> {
        let file = self.clone();
        tokio::task::spawn_blocking(move || file.write(&state)).await?
    }

    fn write(&self, state: &State) -> io::Result<()> {
        let directory = self.directory.lock().expect("a panic aborts the process");
        if state.last_applied() <= *self.saved.borrow() {
            return Ok(());
        }
        let mut bytes = postcard::to_stdvec(state).map_err(io::Error::other)?;
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        let temporary = directory.join(NAME).with_extension("new");
        let mut file = File::create(&temporary)?;
        file.write_all(&bytes)?;
        file.sync_all()?;
        fs::rename(temporary, directory.join(NAME))?;
        File::open(&*directory)?.sync_all()?;
        self.saved.send_replace(state.last_applied());
        Ok(())
    }
}

fn decode(bytes: &[u8]) -> Option<State> {
    let (body, checksum) = bytes.split_last_chunk()?;
    if crc32fast::hash(body) != u32::from_le_bytes(*checksum) {
        return None;
    }
    postcard::from_bytes(body).ok()
}
