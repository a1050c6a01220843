// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import org.junit.jupiter.api.Test;
import raftperf.aeron.client.Window;

class WindowTest {
  private static final int KIB = 1024;
  private static final int MIB = 1024 * KIB;

  private static void assertBuffers(Window window, int length, int socket, int term) {
    final MediaDriver.Context context = window.configure(new MediaDriver.Context());
    assertEquals(length, context.initialWindowLength());
    assertEquals(socket, context.socketRcvbufLength());
    assertEquals(term, window.termLength(64));
  }

  @Test
  void buffersGrowWithTheWindow() {
    assertBuffers(new Window(128 * KIB, 16 * MIB), 128 * KIB, 208 * KIB, MIB);
    assertBuffers(new Window(2 * MIB, 16 * MIB), 2 * MIB, 2 * MIB, 4 * MIB);
    assertBuffers(new Window(3 * MIB, 16 * MIB), 3 * MIB, 3 * MIB, 8 * MIB);
    assertEquals(1024 * MIB, new Window(1024 * MIB, Integer.MAX_VALUE).termLength(64));
    assertTrue(new Window(2 * MIB, 2 * MIB).warning().isEmpty());
  }

  @Test
  void termsGrowWithTheMessage() {
    final Window window = new Window(128 * KIB, MIB);
    assertEquals(MIB, window.termLength(128 * KIB - 32));
    assertEquals(2 * MIB, window.termLength(128 * KIB - 31));
    assertEquals(128 * MIB, window.termLength(16 * MIB - 32));
  }

  @Test
  void datagramsAreAlignedAndFitTheWindow() {
    assertEquals(8 * KIB, new Window(128 * KIB, MIB).mtu(8 * KIB));
    assertEquals(1472, new Window(128 * KIB, MIB).mtu(1500));
    assertEquals(2 * KIB, new Window(4 * KIB, MIB).mtu(8 * KIB));
  }

  @Test
  void anUntunedKernelGetsTheDefaultWindowAndAWarning() {
    final Window window = new Window(2 * MIB, 208 * KIB);
    assertBuffers(window, 128 * KIB, 208 * KIB, MIB);
    assertTrue(window.warning().orElseThrow().endsWith("sysctl net.core.rmem_max=2097152"));
  }
}
