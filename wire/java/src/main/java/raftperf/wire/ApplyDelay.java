// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes each applied write take longer (SPEC.md, section 11). Thread-safe, but one thread at a time
 * calls {@link #await}. Aeron's service compiles this file too, so it uses no other class of the
 * kit.
 */
public final class ApplyDelay {
  /** The most that later writes make up for. A longer oversleep is a pause of the process. */
  private static final long CREDIT_MAX_NS = 1_000_000;

  private final long applyTimeNs;
  private final AtomicLong delayedWrites = new AtomicLong();
  private volatile long waitNs; // the apply time plus the delay
  private volatile Thread waiter;
  private long creditNs; // the applying thread's: how much longer it has slept than it had to

  public ApplyDelay() {
    this(Duration.ZERO);
  }

  /** Every write takes the apply time, to which delay_apply adds. */
  public ApplyDelay(Duration applyTime) {
    applyTimeNs = applyTime.toNanos();
    waitNs = applyTimeNs;
  }

  /**
   * Serves delay_apply, and returns its delayed_writes. The nanoseconds are unsigned, and 0 ends
   * the delay. They also hold for a write that is waiting.
   */
  public long set(long nanoseconds) {
    long sum = applyTimeNs + nanoseconds;
    waitNs = nanoseconds < 0 || sum < 0 ? Long.MAX_VALUE : sum;
    LockSupport.unpark(waiter);
    return delayedWrites();
  }

  /** How long a write waits at present: the apply time plus the delay. */
  public long nanoseconds() {
    return waitNs;
  }

  /** The writes that have waited for more than the apply time. */
  public long delayedWrites() {
    return delayedWrites.get();
  }

  /**
   * Waits for one write, without using the CPU. Call it in the thread that applies, and under no
   * lock that a status needs. A sleep overshoots by 50 microseconds or more, so the next writes
   * wait that much less, and the mean is the setting. An interrupt ends the wait and stays set.
   */
  public void await() {
    long wanted = waitNs;
    if (wanted == 0) {
      return;
    }
    if (wanted > applyTimeNs) {
      delayedWrites.incrementAndGet();
    }
    Thread thread = Thread.currentThread();
    waiter = thread;
    long start = System.nanoTime() - creditNs;
    long left;
    while ((left = waitNs - (System.nanoTime() - start)) > 0 && !thread.isInterrupted()) {
      LockSupport.parkNanos(this, left);
    }
    waiter = null;
    creditNs = waitNs == 0 ? 0 : Math.max(0, Math.min(-left, CREDIT_MAX_NS));
  }
}
