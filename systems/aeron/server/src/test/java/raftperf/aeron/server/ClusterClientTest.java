// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import raftperf.aeron.client.ClusterClient;
import raftperf.aeron.client.MediaDirectory;
import raftperf.aeron.client.StoreMessage;

/** The driver's Java half against the echo without consensus, both on this thread. */
class ClusterClientTest {
  private static final int REQUEST_BYTES = 64 * 1024;
  private static final int CONNECTED = 3;
  private static final int ANSWERS = 64;
  private static final int ANSWER_LENGTH = 24;
  private static final int WINDOW = 2 * 1024 * 1024;
  private static final long TIMEOUT_NS = 10_000_000_000L;

  private final ByteBuffer requests =
      ByteBuffer.allocateDirect(REQUEST_BYTES).order(ByteOrder.nativeOrder());
  private final ByteBuffer report =
      ByteBuffer.allocateDirect(ANSWERS + 1000 * ANSWER_LENGTH).order(ByteOrder.nativeOrder());

  @Test
  @Timeout(60)
  void eachMessageComesBackOnce() throws Exception {
    assertTrue(datagramsToEcho(100, 64) < 100, "several messages share a datagram");
  }

  @Test
  @Timeout(60)
  void messagesLongerThanADatagramComeBackWhole() throws Exception {
    assertTrue(datagramsToEcho(4, 5000) > 4);
  }

  @Test
  @Timeout(120)
  void putsAndGetsAllocateNothing() throws Exception {
    final int batch = 256;
    final int batches = 200;
    final int length = StoreMessage.REQUEST_HEADER + 16;
    for (int i = 0; i < batch; ++i) {
      requests.putLong(i * length, i % 2 == 0 ? StoreMessage.PUT : StoreMessage.GET);
    }
    withSession(
        length,
        ByteBuffer.allocateDirect(REQUEST_BYTES),
        (client, echo) -> {
          bytesAllocatedFor(client, echo, batch); // Loads the classes.
          long allocated = 0;
          for (int i = 0; i < batches; ++i) {
            allocated += bytesAllocatedFor(client, echo, batch);
          }
          // Aeron's timers and sockets allocate a little, but the smallest object has 16 bytes.
          assertTrue(allocated < 4L * batch * batches, allocated + " bytes");
        });
  }

  private static long bytesAllocatedFor(ClusterClient client, BareEcho echo, int messages) {
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long allocated = 0;
    int sent = 0;
    for (int answers = 0; sent == 0 || answers < sent; echo.run()) {
      final long before = threads.getCurrentThreadAllocatedBytes();
      sent = sent > 0 ? sent : client.submit(messages);
      answers += client.poll();
      allocated += threads.getCurrentThreadAllocatedBytes() - before;
    }
    return allocated;
  }

  private long datagramsToEcho(int messages, int length) throws Exception {
    return withSession(
        length,
        null,
        (client, echo) -> assertEquals(answersTo(client, echo, messages, length), messages));
  }

  /** The session is one of the store if it has memory for values. Returns the datagrams sent. */
  private long withSession(int length, ByteBuffer values, BiConsumer<ClusterClient, BareEcho> test)
      throws Exception {
    final long token = ThreadLocalRandom.current().nextLong();
    try (MediaDirectory media = MediaDirectory.create("raftperf-aeron-echo", token);
        BareEcho echo = new BareEcho("127.0.0.1:0", media.path().toString())) {
      while (echo.endpoint() == null) {
        echo.run();
      }
      final String endpoints = "0=" + echo.endpoint();
      try (ClusterClient client =
          new ClusterClient(
              requests,
              length,
              values != null,
              values,
              report,
              endpoints,
              "127.0.0.1",
              token,
              true,
              TIMEOUT_NS,
              WINDOW,
              TIMEOUT_NS)) {
        client.connect();
        final long deadline = System.nanoTime() + 20_000_000_000L;
        while (report.getInt(0) != CONNECTED) {
          assertTrue(System.nanoTime() < deadline, client.problem());
          echo.run();
          client.poll();
        }
        test.accept(client, echo);
        return client.statistics()[0];
      }
    }
  }

  private int answersTo(ClusterClient client, BareEcho echo, int messages, int length) {
    for (int i = 0; i < messages; ++i) {
      requests.putLong(i * length, i + 1);
      requests.putLong((i + 1) * length - Long.BYTES, 1000 + i);
    }
    int sent = 0;
    final Set<Long> seen = new HashSet<>();
    int answers = 0;
    final long deadline = System.nanoTime() + 20_000_000_000L;
    while (answers < messages) {
      assertTrue(System.nanoTime() < deadline, "messages are missing");
      sent += sent == 0 ? client.submit(messages) : 0;
      echo.run();
      final int count = client.poll();
      for (int i = 0; i < count; ++i) {
        final int at = ANSWERS + i * ANSWER_LENGTH;
        final long id = report.getLong(at);
        assertTrue(seen.add(id));
        assertTrue(report.getLong(at + 8) <= System.nanoTime());
        assertEquals(999 + id, report.getLong(at + 16));
      }
      answers += count;
    }
    assertEquals(messages, sent);
    return answers;
  }
}
