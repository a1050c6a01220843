// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * A clock on which a freeze of the process lasts one second at most. It takes any longer time
 * between two readings for a freeze, so it suits only threads that poll. Thread-safe.
 */
final class RunningClock implements NanoClock {
  private static final long GAP_MAX_NS = TimeUnit.SECONDS.toNanos(1);
  /** Most readings write nothing, so that threads do not contend. */
  private static final long CHECK_EVERY_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final NanoClock source;
  private volatile long checkedNs;
  private volatile long frozenNs;

  RunningClock(NanoClock source) {
    this.source = source;
    this.checkedNs = source.nanoTime();
  }

  @Override
  public long nanoTime() {
    // In this order, a freeze between any two of these lines leads to a check.
    final long checked = checkedNs;
    final long frozen = frozenNs;
    final long now = source.nanoTime();
    return now - checked < CHECK_EVERY_NS ? now - frozen : check();
  }

  private synchronized long check() {
    final long now = source.nanoTime();
    frozenNs += Math.max(0, now - checkedNs - GAP_MAX_NS);
    checkedNs = now;
    return now - frozenNs;
  }
}
