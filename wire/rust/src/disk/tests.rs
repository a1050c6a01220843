// SPDX-License-Identifier: Apache-2.0
use std::path::PathBuf;
use std::time::Duration;

use raft_log::chunked_wal::{ChunkId, Config};
use tokio::runtime::Builder;

use super::*;
use crate::options::tests::parse;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Numbers;

impl Format for Numbers {
    /// Term and index.
    type Id = (u64, u64);
    type Entry = String;
    type Vote = u64;
    type Snapshot = Option<u64>;

    fn index(id: &Self::Id) -> u64 {
        id.1
    }

    fn covered(snapshot: &Self::Snapshot) -> Option<u64> {
        *snapshot
    }
}

struct Directory(PathBuf);

impl Directory {
    fn new(name: &str) -> Self {
        let path = std::env::temp_dir().join(format!("raftperf-{}-{name}", std::process::id()));
        fs::create_dir(&path).unwrap();
        Self(path)
    }

    /// One life of a node: the files are closed when it returns.
    fn live(&self, life: impl AsyncFnOnce(Recovered<Numbers>)) -> Result<(), String> {
        let options = parse(&["--durability", "fsync", "--dir", self.0.to_str().unwrap()]);
        Builder::new_current_thread().enable_time().build().unwrap().block_on(async {
            life(open(&options, usize::MAX)?).await;
            Ok(())
        })
    }

    /// Leaves entries 1 and 2 behind a snapshot of entry 0.
    fn fill(&self) {
        let life = async |recovered: Recovered<Numbers>| {
            let disk = recovered.disk.unwrap();
            disk.wal.append(entries(1, 0..4), || {}).await;
            let early = tokio::time::timeout(Duration::ZERO, disk.purge((1, 0))).await;
            assert!(early.is_err(), "purged before the snapshot was saved");
            disk.snapshots.save(Some(0)).await;
            disk.snapshots.save(None).await; // Older, and so ignored.
            disk.purge((1, 0)).await;
            disk.wal.save_vote(2).await;
            disk.wal.truncate(2).await;
            disk.wal.append(entries(2, 2..3), || {}).await;
            disk.wal.stored().await;
        };
        self.live(life).unwrap();
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

fn entries(term: u64, indexes: std::ops::Range<u64>) -> Vec<((u64, u64), String)> {
    indexes.map(|index| ((term, index), format!("entry {index}"))).collect()
}

#[test]
fn recovers_the_snapshot_the_vote_a_truncation_and_a_purge() {
    let directory = Directory::new("recovers");
    directory.fill();
    let life = async |found: Recovered<Numbers>| {
        assert_eq!((found.snapshot, found.vote, found.purged), (Some(0), Some(2), Some((1, 0))));
        assert_eq!(found.entries, [entries(1, 1..2), entries(2, 2..3)].concat());
    };
    directory.live(life).unwrap();
}

#[test]
fn a_long_purge_is_spread_over_flushes_unless_it_passes_the_end_of_the_log() {
    for (upto, flushes, purged) in [(9000, 1, 2047), (9000, 10, 9000), (20_000, 1, 20_000)] {
        let directory = Directory::new("spread");
        let life = async |recovered: Recovered<Numbers>| {
            let disk = recovered.disk.unwrap();
            disk.wal.append(entries(1, 0..10_000), || {}).await;
            disk.snapshots.save(Some(upto)).await;
            disk.wal.stored().await;
            disk.purge((1, upto)).await;
            for _ in 0..flushes {
                disk.wal.stored().await;
            }
        };
        directory.live(life).unwrap();
        let life = async |found: Recovered<Numbers>| {
            assert_eq!(found.purged, Some((1, purged)));
            assert_eq!(found.entries, entries(1, purged + 1..10_000));
        };
        directory.live(life).unwrap();
    }
}

/// A log whose entries 0 to 9 were synced one by one, and whose entries 10 to 19 were only written.
struct CrashedLog {
    directory: Directory,
    chunk: PathBuf,
    bytes: Vec<u8>,
    /// The size of the file at its last sync.
    synced: usize,
}

impl CrashedLog {
    fn entries(count: usize) -> Vec<((u64, u64), String)> {
        (0..count as u64).map(|index| ((1, index), "x".repeat(1500))).collect()
    }

    fn new(name: &str) -> Self {
        let directory = Directory::new(name);
        let chunk = directory.0.join("log").join(Config::chunk_file_name(ChunkId(0)));
        let (mut synced, mut bytes) = (0, Vec::new());
        let life = async |recovered: Recovered<Numbers>| {
            let wal = recovered.disk.unwrap().wal;
            for group in Self::entries(10).chunks(1).chain([&Self::entries(20)[10..]]) {
                synced = bytes.len();
                let (sender, stored) = tokio::sync::oneshot::channel();
                wal.append(group.to_vec(), || sender.send(()).unwrap()).await;
                stored.await.unwrap();
                bytes = fs::read(&chunk).unwrap();
            }
        };
        directory.live(life).unwrap();
        Self { directory, chunk, bytes, synced }
    }

    /// The number of entries that a restart finds in the damaged file. It appends one more, which
    /// another restart must find.
    fn restart(&self, damage: impl FnOnce(&mut Vec<u8>)) -> Result<usize, String> {
        let mut bytes = self.bytes.clone();
        damage(&mut bytes);
        fs::remove_dir_all(self.chunk.parent().unwrap()).unwrap();
        fs::create_dir(self.chunk.parent().unwrap()).unwrap();
        fs::write(&self.chunk, &bytes).unwrap();
        let mut count = 0;
        let life = async |found: Recovered<Numbers>| {
            count = found.entries.len();
            assert_eq!(found.entries, Self::entries(count));
            let wal = found.disk.unwrap().wal;
            wal.append(Self::entries(count + 1).split_off(count), || {}).await;
            wal.stored().await;
        };
        let opened = self.directory.live(life);
        opened
            .inspect_err(|_| assert!(fs::read(&self.chunk).unwrap() == bytes, "it was changed"))?;
        self.directory.live(async |found| assert_eq!(found.entries, Self::entries(count + 1)))?;
        Ok(count)
    }
}

#[test]
fn a_torn_end_is_discarded() {
    let log = CrashedLog::new("torn");
    let end = log.bytes.len();
    assert_eq!(log.restart(|_| {}), Ok(20));
    assert_eq!(log.restart(|bytes| bytes.truncate(end - 12)), Ok(19));
    assert_eq!(log.restart(|bytes| bytes[end - 100..].fill(0)), Ok(19));
    assert_eq!(log.restart(|bytes| bytes[log.synced..].fill(0)), Ok(10));
    assert_eq!(log.restart(|bytes| bytes.resize(end + 5000, 0)), Ok(20));
    for size in [512, 4096] {
        for block in log.synced / size..end.div_ceil(size) {
            let hole = (block * size).max(log.synced)..((block + 1) * size).min(end);
            let kept = log.restart(|bytes| bytes[hole.clone()].fill(0));
            assert!(matches!(kept, Ok(10..20)), "{hole:?}: {kept:?}");
        }
    }
}

#[test]
fn a_torn_end_is_discarded_although_the_next_chunk_was_created() {
    let log = CrashedLog::new("rotated");
    let mut bytes = log.bytes.clone();
    bytes[log.synced..][..512].fill(0);
    fs::write(&log.chunk, &bytes).unwrap();
    let next = Config::chunk_file_name(ChunkId(bytes.len() as u64));
    fs::write(log.chunk.with_file_name(next), "").unwrap();
    log.directory.live(async |found| assert_eq!(found.entries, CrashedLog::entries(10))).unwrap();
}

#[test]
fn damage_to_synced_records_is_refused() {
    let log = CrashedLog::new("damaged");
    let is_refused = |result: Result<usize, String>| {
        result.is_err_and(|error| error.contains("the log is corrupt at offset"))
    };
    for start in (0..log.synced - 512).step_by(512) {
        assert!(is_refused(log.restart(|bytes| bytes[start..][..512].fill(0))), "{start}");
    }
    // Some of these make a length exceed the file, which is also what a cut looks like.
    for at in 0..100 {
        assert!(is_refused(log.restart(|bytes| bytes[at] ^= 0x10)), "{at}");
    }
    // The last sync has no mark, but no power loss flips a bit.
    assert!(is_refused(log.restart(|bytes| bytes[log.bytes.len() - 100] ^= 1)));
}

#[test]
fn a_corrupt_or_missing_snapshot_is_refused() {
    let directory = Directory::new("corrupt");
    directory.fill();
    let snapshot = directory.0.join("snapshot");
    let mut bytes = fs::read(&snapshot).unwrap();
    bytes[1] ^= 1;
    fs::write(&snapshot, bytes).unwrap();
    assert!(directory.live(async |_| {}).unwrap_err().contains("the snapshot is corrupt"));
    fs::remove_file(snapshot).unwrap();
    assert!(directory.live(async |_| {}).unwrap_err().contains("the snapshot is missing"));
}

#[tokio::test]
async fn waiting_entries_share_a_sync_and_only_fsync_has_one() {
    use Durability::{Fsync, PageCache};
    for (durability, group_max, syncs) in [(Fsync, 100, 1), (Fsync, 2, 3), (PageCache, 2, 0)] {
        let directory = Directory::new("syncs");
        let log = wal::Log::<Numbers>::open(&directory.0, durability, group_max).unwrap();
        assert_eq!(log.count_syncs(entries(1, 0..5)).await, syncs);
    }
}
