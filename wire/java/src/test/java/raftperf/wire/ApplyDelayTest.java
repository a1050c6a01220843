// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ApplyDelayTest {
  private final ApplyDelay delay = new ApplyDelay();

  @Test
  void delaysAndCountsOnlyWhileItIsSet() {
    delay.await();
    assertEquals(0, delay.set(20_000));
    long start = System.nanoTime();
    for (int i = 0; i < 500; i++) {
      delay.await();
    }
    assertTrue(System.nanoTime() - start >= 500 * 20_000);
    assertEquals(500, delay.set(0));
    delay.await();
    assertEquals(500, delay.delayedWrites());
  }

  @Test
  void addsToTheApplyTimeWhichAloneIsNotCounted() {
    ApplyDelay slow = new ApplyDelay(Duration.ofMillis(2));
    long start = System.nanoTime();
    slow.await();
    assertEquals(0, slow.set(3_000_000));
    slow.await();
    assertTrue(System.nanoTime() - start >= 7_000_000);
    assertEquals(1, slow.set(0));
    assertEquals(2_000_000, slow.nanoseconds());
  }

  @Test
  void zeroEndsTheLongestWait() throws InterruptedException {
    delay.set(-1);
    Thread applier = new Thread(delay::await);
    applier.start();
    while (applier.getState() != Thread.State.TIMED_WAITING) {
      Thread.sleep(1);
    }
    assertEquals(1, delay.set(0));
    applier.join();
  }
}
