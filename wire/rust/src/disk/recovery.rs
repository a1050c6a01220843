// SPDX-License-Identifier: Apache-2.0
//! Prepares the log's files after a crash: discards a torn end, and syncs what remains.
//!
//! A power loss can keep any sectors of what was not synced, so valid records may follow a damaged
//! one. A `SyncMark` after each sync tells such an end from damage to synced records.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::path::Path;

use raft_log::chunked_wal::{ChunkedWal, Config};
use raft_log::codeq::Decode;
use raft_log::{ChunkId, RaftLogRecord, RaftWalTypes, Types};
use serde::{Deserialize, Serialize};

const SECTOR_BYTES: usize = 512;
const MAGIC: [u8; 8] = *b"\xF7synced\xC1";

/// States that the log was synced up to an offset. It has a fixed size and starts with `MAGIC`, so
/// it can be found behind a damaged record. A lost sector can only lower its offset.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct SyncMark([u8; 8], [u8; 8]);

impl SyncMark {
    pub fn new(offset: u64) -> Self {
        Self(MAGIC, offset.to_le_bytes())
    }

    fn offsets_in(bytes: &[u8]) -> impl Iterator<Item = u64> + '_ {
        let marks = bytes.windows(size_of::<Self>()).filter_map(|each| each.strip_prefix(&MAGIC));
        marks.map(|offset| u64::from_le_bytes(offset.try_into().expect("it has 8 bytes")))
    }
}

/// Afterwards the files hold only records that are on the disk. A killed process may have left
/// some in the page cache, and the node will acknowledge them without writing them again.
pub(super) fn recover<T: Types>(config: &Config) -> io::Result<()> {
    let lock = ChunkedWal::<RaftWalTypes<T>>::acquire_lock(config)?;
    // raft-log writes to a chunk only once it has synced the previous one.
    for chunk in ChunkedWal::<RaftWalTypes<T>>::load_chunk_ids(config, &lock)?.into_iter().rev() {
        let path = config.chunk_path(chunk);
        let bytes = fs::read(&path)?;
        if !bytes.is_empty() {
            let file = OpenOptions::new().write(true).open(&path)?;
            file.set_len(intact_length::<T>(chunk, &bytes)? as u64)?;
            file.sync_all()?;
            break;
        }
    }
    File::open(Path::new(&config.dir))?.sync_all()
}

/// The length of a chunk without its torn end. Any other damage is an error.
fn intact_length<T: Types>(chunk: ChunkId, bytes: &[u8]) -> io::Result<usize> {
    let mut rest = bytes;
    while !rest.is_empty() {
        let start = bytes.len() - rest.len();
        let Err(error) = RaftLogRecord::<T>::decode(&mut rest) else { continue };
        let offset = chunk.offset() + start as u64;
        let was_synced = SyncMark::offsets_in(&bytes[start..]).any(|synced| synced > offset);
        // The latest sync may have no mark yet, so the damage must also look like a torn write.
        let is_torn = error.kind() == io::ErrorKind::UnexpectedEof || lacks_sector(bytes, start);
        if was_synced || !is_torn {
            return Err(io::Error::other(format!(
                "the log is corrupt at offset {offset}: {error}"
            )));
        }
        return Ok(start);
    }
    Ok(bytes.len())
}

/// Whether the bytes from `start` on end in zeros, or have only zeros in one of their sectors.
fn lacks_sector(bytes: &[u8], start: usize) -> bool {
    let (first, others) =
        bytes.split_at((start + 1).next_multiple_of(SECTOR_BYTES).min(bytes.len()));
    let mut sectors = others.chunks(SECTOR_BYTES).chain([&first[start..]]);
    bytes.ends_with(&[0]) || sectors.any(|sector| sector.iter().all(|byte| *byte == 0))
}
