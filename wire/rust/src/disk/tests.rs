// SPDX-License-Identifier: Apache-2.0
use std::path::PathBuf;
use std::time::Duration;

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

#[test]
fn a_torn_last_record_is_discarded() {
    let directory = Directory::new("torn");
    directory.fill();
    let chunk = fs::read_dir(directory.0.join("log"))
        .unwrap()
        .map(|file| file.unwrap().path())
        .find(|path| path.extension().is_some_and(|extension| extension == "wal"))
        .unwrap();
    let bytes = fs::read(&chunk).unwrap();
    fs::write(&chunk, &bytes[..bytes.len() - 12]).unwrap();
    directory.live(async |found| assert_eq!(found.entries, entries(1, 1..2))).unwrap();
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
