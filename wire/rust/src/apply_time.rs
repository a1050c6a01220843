// SPDX-License-Identifier: Apache-2.0
//! The time that an application would take to apply a write: section 11 of wire/SPEC.md.

use std::future::pending;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Condvar, Mutex};
use std::time::{Duration, Instant};

use tokio::task::{spawn_blocking, JoinHandle};

/// How much of a late wake-up the next writes make up for. A longer one is a stall of the node.
const CREDIT_MAX: Duration = Duration::from_millis(10);

/// How long this node takes for each write. A [`Pacer`] does the waiting.
#[derive(Default)]
pub struct ApplyTime {
    standing: Duration,
    delay_ns: AtomicU64,
    delayed_writes: AtomicU64,
    /// Held to change `delay_ns`, so that a sleeper cannot miss `changed`.
    changing: Mutex<()>,
    changed: Condvar,
}

impl ApplyTime {
    /// Every write takes `standing`, which does not count as a delay.
    pub fn new(standing: Duration) -> Arc<Self> {
        Arc::new(Self { standing, ..Self::default() })
    }

    /// Replaces the delay, also that of a write which is waiting. Returns how many writes have
    /// been delayed so far.
    pub fn delay(&self, nanoseconds: u64) -> u64 {
        let _changing = self.changing.lock().expect("a panic aborts the process");
        self.delay_ns.store(nanoseconds, Relaxed);
        self.changed.notify_all();
        self.delayed_writes.load(Relaxed)
    }

    /// Blocks until a write that `began` has had its time. Returns how much later it woke.
    fn sleep(&self, began: Instant) -> Duration {
        let mut changing = self.changing.lock().expect("a panic aborts the process");
        loop {
            let (time, elapsed) = (self.with_delay(self.delay_ns.load(Relaxed)), began.elapsed());
            if elapsed >= time {
                return elapsed - time;
            }
            let woken = self.changed.wait_timeout(changing, time - elapsed);
            changing = woken.expect("a panic aborts the process").0;
        }
    }

    fn with_delay(&self, nanoseconds: u64) -> Duration {
        self.standing.saturating_add(Duration::from_nanos(nanoseconds))
    }
}

/// Makes writes take their [`ApplyTime`], one after the other. Another thread sleeps for them,
/// because Tokio's timers count whole milliseconds. A sleep ends late, so the writes of a backlog
/// make up for that, and their mean is exact.
pub struct Pacer {
    time: Arc<ApplyTime>,
    credit: Duration,
    sleep: Option<JoinHandle<Duration>>,
}

impl Pacer {
    pub fn new(time: Arc<ApplyTime>) -> Self {
        Self { time, credit: Duration::ZERO, sleep: None }
    }

    /// Begins a write. Returns whether it must [`wait`](Self::wait) before it is applied.
    /// REQUIRES: no write is waiting.
    pub fn begin(&mut self) -> bool {
        let delay_ns = self.time.delay_ns.load(Relaxed);
        if delay_ns > 0 {
            self.time.delayed_writes.fetch_add(1, Relaxed);
        }
        if let Some(left) = self.credit.checked_sub(self.time.with_delay(delay_ns)) {
            self.credit = left;
            return false;
        }
        let (time, began) = (self.time.clone(), Instant::now() - self.credit);
        self.sleep = Some(spawn_blocking(move || time.sleep(began)));
        true
    }

    pub fn is_waiting(&self) -> bool {
        self.sleep.is_some()
    }

    /// Returns once the write has had its time, and never if none is waiting. May be cancelled.
    pub async fn wait(&mut self) {
        let Some(sleep) = &mut self.sleep else { return pending().await };
        let Ok(late) = sleep.await else { return pending().await }; // The process is ending.
        self.sleep = None;
        self.credit = late.min(CREDIT_MAX);
    }

    /// Call it when a backlog has ended, so that the next write takes its whole time.
    /// A write that is waiting is forgotten, as when a snapshot has replaced it.
    pub fn rest(&mut self) {
        self.sleep = None;
        self.credit = Duration::ZERO;
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    /// Returns how many of them waited.
    async fn apply(pacer: &mut Pacer, writes: u32) -> u32 {
        let mut waits = 0;
        for _ in 0..writes {
            if pacer.begin() {
                pacer.wait().await;
                waits += 1;
            }
        }
        pacer.rest();
        waits
    }

    #[tokio::test]
    async fn a_delay_adds_to_the_standing_time_and_alone_is_counted() {
        let each = Duration::from_micros(200);
        let time = ApplyTime::new(each);
        let mut pacer = Pacer::new(time.clone());
        apply(&mut pacer, 3).await;
        assert_eq!(time.delay(each.as_nanos() as u64), 0);
        let start = Instant::now();
        apply(&mut pacer, 50).await;
        assert!(start.elapsed() >= 100 * each);
        assert_eq!(time.delay(0), 50);
        apply(&mut pacer, 3).await;
        assert_eq!(time.delay(0), 50);
    }

    #[tokio::test]
    async fn a_late_wake_up_shortens_only_the_waits_of_the_same_backlog() {
        let time = ApplyTime::new(Duration::ZERO);
        let mut pacer = Pacer::new(time.clone());
        assert_eq!(apply(&mut pacer, 1000).await, 0);
        time.delay(1);
        assert!((1..100).contains(&apply(&mut pacer, 1000).await));
        assert_eq!(apply(&mut pacer, 1).await, 1);
    }

    #[tokio::test]
    async fn the_end_of_a_delay_frees_the_write_that_waits() {
        let time = ApplyTime::new(Duration::ZERO);
        let mut pacer = Pacer::new(time.clone());
        time.delay(u64::MAX);
        assert!(pacer.begin());
        assert!(timeout(Duration::from_millis(20), pacer.wait()).await.is_err());
        assert_eq!(time.delay(0), 1);
        timeout(Duration::from_secs(60), pacer.wait()).await.unwrap();
        assert!(!pacer.is_waiting());
    }
}
