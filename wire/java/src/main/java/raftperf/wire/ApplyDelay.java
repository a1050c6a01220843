// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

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

  private final AtomicLong delayedWrites = new AtomicLong();
  private volatile long delayNs;
  private volatile Thread waiter;
  private long creditNs; // the applying thread's: how much longer it has slept than it had to

  /**
   * Serves delay_apply, and returns its delayed_writes. The nanoseconds are unsigned, and 0 ends
   * the delay. They also hold for a write that is waiting.
   */
  public long set(long nanoseconds) {
    delayNs = nanoseconds < 0 ? Long.MAX_VALUE : nanoseconds;
    LockSupport.unpark(waiter);
    return delayedWrites();
  }

  /** The present setting. */
  public long nanoseconds() {
    return delayNs;
  }

  public long delayedWrites() {
    return delayedWrites.get();
  }

  /**
   * Waits for one write, without using the CPU. Call it in the thread that applies, and under no
   * lock that a status needs. A sleep overshoots by 50 microseconds or more, so the next writes
   * wait that much less, and the mean is the setting. An interrupt ends the wait and stays set.
   */
  public void await() {
    if (delayNs == 0) {
      return;
    }
    delayedWrites.incrementAndGet();
    Thread thread = Thread.currentThread();
    waiter = thread;
    long start = System.nanoTime() - creditNs;
    long left;
    while ((left = delayNs - (System.nanoTime() - start)) > 0 && !thread.isInterrupted()) {
      LockSupport.parkNanos(this, left);
    }
    waiter = null;
    creditNs = delayNs == 0 ? 0 : Math.max(0, Math.min(-left, CREDIT_MAX_NS));
  }
}
