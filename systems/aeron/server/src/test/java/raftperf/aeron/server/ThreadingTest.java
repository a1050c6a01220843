// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ThreadingTest {
  private static final String ALL_LOCAL = "127.0.0.1:1,127.0.0.1:2,127.0.0.2:3";
  // Documentation addresses: only compared with this machine's, never contacted.
  private static final String ONE_LOCAL = "127.0.0.1:1,203.0.113.201:1,203.0.113.202:1";

  private static long parkUs(int cores, String... arguments) {
    return Threading.of(new Options(arguments), cores).parkMaxNs() / 1_000;
  }

  @Test
  void pollsOftenOnlyWithACorePerThread() {
    assertEquals(250, parkUs(11, "--clients", ALL_LOCAL));
    assertEquals(100, parkUs(12, "--clients", ALL_LOCAL));
    assertEquals(250, parkUs(3, "--clients", ONE_LOCAL));
    assertEquals(100, parkUs(4, "--clients", ONE_LOCAL));
    assertEquals(250, parkUs(6, "--clients", ONE_LOCAL, "--threading", "dedicated"));
  }

  @Test
  void aNamedThreadOverridesTheNameThatAeronGivesIt() throws InterruptedException {
    final Thread thread = Threading.named("media-driver").newThread(() -> {});
    thread.setName("/dev/shm/directory [sender,receiver,driver-conductor]");
    thread.start();
    thread.join();
    assertEquals("media-driver", thread.getName());
  }

  @Test
  void explicitKnobsWin() {
    assertEquals(100, parkUs(2, "--idle-max", "100us"));
    assertEquals(5_000, parkUs(64, "--idle-max", "5ms"));
    assertTrue(Threading.of(new Options("--idle", "spin"), 2).spins());
  }
}
