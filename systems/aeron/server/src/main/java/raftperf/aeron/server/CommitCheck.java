// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.Header;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Commits one message as any client would, through a session of its own. The session is kept for
 * the next request; unused, it is ended by the cluster and made anew. Any thread.
 */
final class CommitCheck implements AutoCloseable, EgressListener {
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
  private static final String TERM_LENGTH = "term-length=64k";

  private final String mediaDirectory;
  private final String ingressEndpoints;
  private final String host;
  /** The wire probe's payload, so that the tool can predict what it adds to the checksum. */
  private final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
  private AeronCluster session;
  private long asked;
  private long answered;

  CommitCheck(Options options, String mediaDirectory) {
    this.mediaDirectory = mediaDirectory;
    final StringBuilder endpoints = new StringBuilder();
    int node = 0;
    for (final String endpoint : options.endpoints("clients")) {
      endpoints.append(node == 0 ? "" : ",").append(node++).append('=').append(endpoint);
    }
    ingressEndpoints = endpoints.toString();
    final String own = options.endpoints("clients").get(Contexts.node(options));
    host = own.substring(0, own.lastIndexOf(':'));
  }

  /** Returns once the message was applied and answered. */
  synchronized void commit() throws TimeoutException {
    final long deadline = System.nanoTime() + TIMEOUT_NS;
    try {
      if (session == null || session.isClosed()) {
        session = connect();
      }
      ++asked;
      boolean sent = false;
      while (answered != asked) {
        sent = sent || session.offer(message, 0, Long.BYTES) > 0;
        if (session.pollEgress() == 0) {
          Thread.onSpinWait();
          Thread.yield();
        }
        if (session.isClosed() || System.nanoTime() > deadline) {
          throw new TimeoutException("no message was committed in time");
        }
      }
    } finally {
      if (answered != asked) {
        close();
      }
    }
  }

  private AeronCluster connect() {
    return AeronCluster.connect(
        new AeronCluster.Context()
            .aeronDirectoryName(mediaDirectory)
            .ingressChannel("aeron:udp?" + TERM_LENGTH)
            .ingressEndpoints(ingressEndpoints)
            .egressChannel("aeron:udp?endpoint=" + host + ":0|" + TERM_LENGTH)
            .messageTimeoutNs(TIMEOUT_NS)
            .egressListener(this));
  }

  @Override
  public void onMessage(
      long clusterSessionId,
      long timestamp,
      DirectBuffer buffer,
      int offset,
      int length,
      Header header) {
    answered = asked; // A session ends with the first message that gets no answer.
  }

  @Override
  public synchronized void close() {
    if (session != null) {
      session.close();
      session = null;
    }
  }
}
