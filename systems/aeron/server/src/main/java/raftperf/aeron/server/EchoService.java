// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.IdleStrategy;
import raftperf.aeron.client.StoreMessage;
import raftperf.wire.ApplyDelay;

/**
 * The replicated state machine: applies the puts and gets of {@link StoreMessage}, and counts any
 * other message and sends it back to its session.
 *
 * <p>A reply to a live session is never given up, however slowly the client reads. A session
 * that is not connected any more gets {@link #PATIENCE_NS} and is then closed: its close event
 * stands behind the message in the same log, so that waiting for it would stop the cluster.
 */
final class EchoService implements ClusteredService {
  /** A new leader connects to its clients only when it has something to send. */
  static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long LONG_SNAPSHOT_MS = 50;

  private final ReplicaState state;
  private final StatusBoard board;
  private final ApplyDelay delay;
  private final LongHashSet gone = new LongHashSet();
  private final StoreReply storeReply = new StoreReply();
  private Cluster cluster;
  private long messagesSinceSnapshot;
  private long publishedPosition = -1;

  EchoService(StatusBoard board, ApplyDelay delay) {
    this.delay = delay;
    this.board = board;
    state = board.replica();
  }

  @Override
  public void onStart(Cluster theCluster, Image snapshot) {
    cluster = theCluster;
    if (snapshot != null) {
      try {
        state.load(new SnapshotInput(snapshot, cluster.idleStrategy()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      board.publishSnapshot(state);
    }
  }

  @Override
  public void onSessionMessage(
      ClientSession session,
      long timestamp,
      DirectBuffer buffer,
      int offset,
      int length,
      Header header) {
    ++messagesSinceSnapshot;
    if (StoreMessage.isGet(buffer, offset, length)) {
      get(session, StoreMessage.id(buffer, offset), StoreMessage.key(buffer, offset));
      return;
    }
    final boolean isDelayed = delay.nanoseconds() != 0;
    if (isDelayed) {
      delay.await();
    }
    if (StoreMessage.isPut(buffer, offset, length)) {
      final byte[] value = new byte[length - StoreMessage.REQUEST_HEADER];
      buffer.getBytes(offset + StoreMessage.REQUEST_HEADER, value);
      state.put(StoreMessage.key(buffer, offset), value);
      reply(session, storeReply.of(StoreMessage.PUT, StoreMessage.id(buffer, offset)));
    } else {
      state.apply(buffer, offset, length);
      reply(session, null, buffer, offset, length);
    }
    if (isDelayed) {
      publish(); // The duty cycle ends only after a batch of messages.
    }
  }

  private void get(ClientSession session, long id, long key) {
    final byte[] value = state.get(key);
    if (value == null) {
      reply(session, storeReply.of(StoreMessage.MISSING, id));
      return;
    }
    try {
      reply(session, storeReply.ofValue(id, value));
    } catch (IllegalArgumentException e) {
      // A session does not tell its largest message. Aeron would log this and drop the reply.
      reply(session, storeReply.of(StoreMessage.TOO_LARGE, id));
    }
  }

  private void reply(ClientSession session, DirectBufferVector[] parts) {
    reply(session, parts, null, 0, 0);
  }

  /**
   * Sends the parts or, if they are null, the buffer. On a follower the offer is a pretence that
   * succeeds at once.
   */
  private void reply(
      ClientSession session,
      DirectBufferVector[] parts,
      DirectBuffer buffer,
      int offset,
      int length) {
    if (session == null || gone.contains(session.id())) {
      return;
    }
    final IdleStrategy idle = cluster.idleStrategy();
    long disconnectedSince = 0;
    while (true) {
      final long result =
          parts == null ? session.offer(buffer, offset, length) : session.offer(parts);
      if (result >= 0) {
        break;
      }
      if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED) {
        giveUp(session);
        return;
      }
      if (result == Publication.NOT_CONNECTED) {
        final long now = System.nanoTime();
        disconnectedSince = disconnectedSince == 0 ? now : disconnectedSince;
        if (now - disconnectedSince > PATIENCE_NS) {
          giveUp(session);
          return;
        }
      }
      idle.idle();
    }
    idle.reset();
  }

  private void giveUp(ClientSession session) {
    gone.add(session.id());
    session.close();
  }

  @Override
  public int doBackgroundWork(long nowNs) {
    publish();
    return 0;
  }

  private void publish() {
    final long position = cluster.logPosition();
    if (position != publishedPosition) {
      publishedPosition = position;
      board.publish(position, state, messagesSinceSnapshot);
    }
  }

  @Override
  public void onNewLeadershipTermEvent(
      long leadershipTermId,
      long logPosition,
      long timestamp,
      long termBaseLogPosition,
      int leaderMemberId,
      int logSessionId,
      TimeUnit timeUnit,
      int appVersion) {
    board.publishLeader(leaderMemberId);
  }

  @Override
  public void onSessionOpen(ClientSession session, long timestamp) {}

  @Override
  public void onSessionClose(ClientSession session, long timestamp, CloseReason closeReason) {
    gone.remove(session.id());
  }

  @Override
  public void onTimerEvent(long correlationId, long timestamp) {}

  @Override
  public void onTakeSnapshot(ExclusivePublication snapshot) {
    messagesSinceSnapshot = 0;
    board.publishSnapshot(state);
    final long startMs = System.currentTimeMillis();
    // Aeron requires the snapshot to be written in this call, so nothing is applied meanwhile.
    try (SnapshotOutput out = new SnapshotOutput(snapshot, cluster.idleStrategy())) {
      state.save(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    System.err.println(snapshotEvent(startMs, System.currentTimeMillis()));
  }

  /**
   * A long snapshot is logged with its end and duration. A short one is logged with its start only,
   * because the rest of Aeron's work then decides how long the cluster stops.
   */
  static String snapshotEvent(long startMs, long endMs) {
    final long tookMs = endMs - startMs;
    final String time =
        tookMs < LONG_SNAPSHOT_MS ? "" + startMs : endMs + ",\"took\":\"" + tookMs + "ms\"";
    return "{\"event\":\"snapshot\",\"unix_ms\":" + time + "}";
  }

  @Override
  public void onRoleChange(Cluster.Role newRole) {}

  @Override
  public void onTerminate(Cluster theCluster) {}
}
