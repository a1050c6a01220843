// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.DirectBufferVector;
import io.aeron.Publication;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.BufferClaim;
import java.lang.reflect.Proxy;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import raftperf.wire.ApplyDelay;

class EchoServiceTest {
  private final StatusBoard board = new StatusBoard();
  private final EchoService service = new EchoService(board, new ApplyDelay());
  private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);

  /** A client that refuses a number of offers before it takes one. */
  private static final class Session implements ClientSession {
    private final long refusal;
    private int refusals;
    int offers;
    int replies;
    boolean closed;

    Session(long refusal, int refusals) {
      this.refusal = refusal;
      this.refusals = refusals;
    }

    @Override
    public long offer(DirectBuffer buffer, int offset, int length) {
      ++offers;
      if (refusals > 0) {
        --refusals;
        return refusal;
      }
      ++replies;
      return 1;
    }

    @Override
    public long offer(DirectBufferVector[] vectors) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long tryClaim(int length, BufferClaim claim) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      closed = true;
    }

    @Override
    public long id() {
      return 7;
    }

    @Override
    public int responseStreamId() {
      return 0;
    }

    @Override
    public String responseChannel() {
      return "";
    }

    @Override
    public byte[] encodedPrincipal() {
      return new byte[0];
    }

    @Override
    public boolean isClosing() {
      return closed;
    }
  }

  @BeforeEach
  void start() {
    final Cluster cluster =
        (Cluster)
            Proxy.newProxyInstance(
                Cluster.class.getClassLoader(),
                new Class<?>[] {Cluster.class},
                (proxy, method, arguments) ->
                    method.getName().equals("idleStrategy") ? new YieldingIdleStrategy() : 64L);
    service.onStart(cluster, null);
  }

  private void receive(Session session) {
    service.onSessionMessage(session, 0, message, 0, message.capacity(), null);
  }

  @Test
  void onlyALongSnapshotIsLoggedWithItsDuration() {
    assertEquals(
        "{\"event\":\"snapshot\",\"unix_ms\":1000}", EchoService.snapshotEvent(1000, 1002));
    assertEquals(
        "{\"event\":\"snapshot\",\"unix_ms\":1300,\"took\":\"300ms\"}",
        EchoService.snapshotEvent(1000, 1300));
  }

  @Test
  void slowClientGetsEveryReply() {
    final Session slow = new Session(Publication.BACK_PRESSURED, 100_000);
    receive(slow);
    assertEquals(1, slow.replies);
    assertTrue(!slow.closed);
  }

  @Test
  void clientThatIsReachedLateGetsItsReply() {
    final Session late = new Session(Publication.NOT_CONNECTED, 100);
    receive(late);
    assertEquals(1, late.replies);
  }

  @Test
  void deadClientHoldsTheClusterUpOnce() {
    final Session dead = new Session(Publication.NOT_CONNECTED, Integer.MAX_VALUE);
    final long start = System.nanoTime();
    receive(dead);
    assertTrue(System.nanoTime() - start >= EchoService.PATIENCE_NS);
    assertTrue(dead.closed);
    final int offers = dead.offers;
    receive(dead);
    assertEquals(offers, dead.offers, "nothing more is offered to it");
    service.doBackgroundWork(TimeUnit.SECONDS.toNanos(1));
    assertEquals(2, board.read().operationCount(), "its messages are applied all the same");
  }
}
