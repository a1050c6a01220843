// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated state machine: counts each message and sends it back to its session.
 *
 * <p>A reply to a live session is never given up, however slowly the client reads. A session
 * that is not connected any more gets {@link #PATIENCE_NS} and is then closed: its close event
 * stands behind the message in the same log, so that waiting for it would stop the cluster.
 */
final class EchoService implements ClusteredService {
  /** A new leader connects to its clients only when it has something to send. */
  static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

  private final ReplicaState state;
  private final StatusBoard board;
  private final LongHashSet gone = new LongHashSet();
  private Cluster cluster;
  private long publishedPosition = -1;

  EchoService(StatusBoard board) {
    this.board = board;
    state = board.replica();
  }

  @Override
  public void onStart(Cluster theCluster, Image snapshot) {
    cluster = theCluster;
    if (snapshot != null) {
      loadSnapshot(snapshot);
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
    state.apply(buffer, offset, length);
    if (session != null && !gone.contains(session.id())) {
      reply(session, buffer, offset, length);
    }
  }

  /** On a follower the offer is a pretence that succeeds at once. */
  private void reply(ClientSession session, DirectBuffer buffer, int offset, int length) {
    final IdleStrategy idle = cluster.idleStrategy();
    long disconnectedSince = 0;
    for (long result = session.offer(buffer, offset, length);
        result < 0;
        result = session.offer(buffer, offset, length)) {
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
    final long position = cluster.logPosition();
    if (position != publishedPosition) {
      publishedPosition = position;
      board.publish(position, state);
    }
    return 0;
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
    final UnsafeBuffer buffer = new UnsafeBuffer(state.save());
    board.publishSnapshot(state);
    System.err.println("{\"event\":\"snapshot\",\"unix_ms\":" + System.currentTimeMillis() + "}");
    final IdleStrategy idle = cluster.idleStrategy();
    final int piece = snapshot.maxPayloadLength();
    for (int at = 0; at < buffer.capacity(); at += piece) {
      while (snapshot.offer(buffer, at, Math.min(piece, buffer.capacity() - at)) < 0) {
        idle.idle();
      }
    }
  }

  private void loadSnapshot(Image snapshot) {
    final IdleStrategy idle = cluster.idleStrategy();
    final ByteArrayOutputStream pieces = new ByteArrayOutputStream();
    final FragmentHandler gather =
        (buffer, offset, length, header) -> {
          final byte[] piece = new byte[length];
          buffer.getBytes(offset, piece);
          pieces.writeBytes(piece);
        };
    while (!snapshot.isEndOfStream()) {
      final int fragments = snapshot.poll(gather, 1);
      if (fragments == 0 && snapshot.isClosed()) {
        throw new IllegalStateException("the snapshot ended early");
      }
      idle.idle(fragments);
    }
    try {
      state.load(pieces.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void onRoleChange(Cluster.Role newRole) {}

  @Override
  public void onTerminate(Cluster theCluster) {}
}
