// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseTest {
  private final AtomicLong now = new AtomicLong();
  private final RunningClock clock = new RunningClock(now::get);

  @Test
  void theClockKeepsTimeWhileItIsRead() {
    for (int i = 0; i < 1000; ++i) {
      assertEquals(now.addAndGet(MILLISECONDS.toNanos(7)), clock.nanoTime());
    }
  }

  @Test
  void eachFreezeCountsAsOneSecond() {
    now.addAndGet(SECONDS.toNanos(90));
    assertEquals(SECONDS.toNanos(1), clock.nanoTime());
    now.addAndGet(5);
    assertEquals(SECONDS.toNanos(1) + 5, clock.nanoTime());
    now.addAndGet(SECONDS.toNanos(30));
    assertEquals(SECONDS.toNanos(2), clock.nanoTime());
  }

  @Test
  void imagesOfFormerClientsExpireDespiteMaxPause() {
    final Properties before = (Properties) System.getProperties().clone();
    try {
      final Options options = new Options("--max-pause", "86400s");
      Contexts.toleratePauses(options);
      final MediaDriver.Context driver =
          new Contexts(options, Path.of("node"), Path.of("media"), error -> {}).driver();
      assertEquals(SECONDS.toNanos(10), driver.imageLivenessTimeoutNs());
      assertTrue(driver.nanoClock() instanceof RunningClock);
    } finally {
      System.setProperties(before);
    }
  }
}
