// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.Aeron;
import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.EventCode;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionCloseRequestDecoder;
import io.aeron.cluster.codecs.SessionConnectRequestDecoder;
import io.aeron.cluster.codecs.SessionEventEncoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import raftperf.aeron.client.StoreMessage;

/**
 * Speaks the cluster's session protocol and sends each message back at once: no log, no peers.
 * What the driver measures against it is the floor under every figure of a cluster. Everything, the
 * media driver too, runs inside {@link #run}.
 *
 * <p>It has no store. Every get returns the value of the last put, whatever its key, so that the
 * replies are as long as a cluster's.
 */
final class BareEcho implements FragmentHandler, AutoCloseable {
  private static final int FRAGMENTS_MAX = 64;

  private final MediaDriver driver;
  private final Aeron aeron;
  private final Subscription ingress;
  private final FragmentAssembler assembler = new FragmentAssembler(this);
  private final Long2ObjectHashMap<ExclusivePublication> sessions = new Long2ObjectHashMap<>();
  private final MessageHeaderDecoder head = new MessageHeaderDecoder();
  private final SessionMessageHeaderDecoder message = new SessionMessageHeaderDecoder();
  private final SessionConnectRequestDecoder connect = new SessionConnectRequestDecoder();
  private final SessionCloseRequestDecoder closeRequest = new SessionCloseRequestDecoder();
  private final List<Greeting> greetings = new ArrayList<>();
  private final StoreReply storeReply = new StoreReply();
  private final DirectBufferVector sessionHeader = new DirectBufferVector();
  private byte[] lastValue = new byte[0];

  /** An answer to a client that asked for a session and cannot be reached yet. */
  private record Greeting(ExclusivePublication session, DirectBuffer event, int length) {
    boolean wasSent() {
      return session.offer(event, 0, length) > 0;
    }
  }

  /** Listens at {@code endpoint}; with port 0 a free one is taken. */
  BareEcho(String endpoint, String mediaDirectory) {
    driver =
        MediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(mediaDirectory)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .termBufferSparseFile(true)
                .asyncTaskExecutorThreads(0)
                .threadingMode(ThreadingMode.INVOKER));
    aeron =
        Aeron.connect(
            new Aeron.Context()
                .aeronDirectoryName(mediaDirectory)
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
    ingress =
        aeron.addSubscription(
            "aeron:udp?endpoint=" + endpoint, AeronCluster.Configuration.ingressStreamId());
  }

  /** {@code host:port}, or null until the port is known. */
  String endpoint() {
    return ingress.resolvedEndpoint();
  }

  /** One turn, without waiting. Returns how much there was to do. */
  int run() {
    greetings.removeIf(Greeting::wasSent);
    return driver.sharedAgentInvoker().invoke()
        + aeron.conductorAgentInvoker().invoke()
        + ingress.poll(assembler, FRAGMENTS_MAX);
  }

  @Override
  public void onFragment(DirectBuffer buffer, int offset, int length, Header header) {
    head.wrap(buffer, offset);
    final int body = offset + MessageHeaderDecoder.ENCODED_LENGTH;
    switch (head.templateId()) {
      case SessionMessageHeaderDecoder.TEMPLATE_ID -> {
        message.wrap(buffer, body, head.blockLength(), head.version());
        final ExclusivePublication session = sessions.get(message.clusterSessionId());
        if (session != null) {
          answer(session, buffer, offset, length);
        }
      }
      case SessionConnectRequestDecoder.TEMPLATE_ID -> {
        connect.wrap(buffer, body, head.blockLength(), head.version());
        open(header.sessionId());
      }
      case SessionCloseRequestDecoder.TEMPLATE_ID -> {
        closeRequest.wrap(buffer, body, head.blockLength(), head.version());
        CloseHelper.close(sessions.remove(closeRequest.clusterSessionId()));
      }
      default -> {} // keep-alives
    }
  }

  /** A reply has the same session header as its request, so an echo goes back as it is. */
  private void answer(ExclusivePublication session, DirectBuffer buffer, int offset, int length) {
    final DirectBufferVector[] parts =
        storeReply(
            session,
            buffer,
            offset + AeronCluster.SESSION_HEADER_LENGTH,
            length - AeronCluster.SESSION_HEADER_LENGTH);
    if (parts != null) {
      parts[0] = sessionHeader.reset(buffer, offset, AeronCluster.SESSION_HEADER_LENGTH);
    }
    while (session.isConnected()
        && (parts == null ? session.offer(buffer, offset, length) : session.offer(parts)) < 0) {
      driver.sharedAgentInvoker().invoke();
    }
  }

  /** Returns null if the message is an echo. */
  private DirectBufferVector[] storeReply(
      ExclusivePublication session, DirectBuffer buffer, int offset, int length) {
    if (StoreMessage.isPut(buffer, offset, length)) {
      if (lastValue.length != length - StoreMessage.REQUEST_HEADER) {
        lastValue = new byte[length - StoreMessage.REQUEST_HEADER];
      }
      buffer.getBytes(offset + StoreMessage.REQUEST_HEADER, lastValue);
      return storeReply.of(StoreMessage.PUT, StoreMessage.id(buffer, offset));
    }
    if (!StoreMessage.isGet(buffer, offset, length)) {
      return null;
    }
    final long id = StoreMessage.id(buffer, offset);
    final int headers = AeronCluster.SESSION_HEADER_LENGTH + StoreMessage.REPLY_HEADER;
    if (lastValue.length > session.maxMessageLength() - headers) {
      return storeReply.of(StoreMessage.TOO_LARGE, id);
    }
    return lastValue.length == 0
        ? storeReply.of(StoreMessage.MISSING, id)
        : storeReply.ofValue(id, lastValue);
  }

  private void open(long id) {
    final int stream = connect.responseStreamId();
    final long correlationId = connect.correlationId();
    final ExclusivePublication session =
        aeron.addExclusivePublication(connect.responseChannel(), stream);
    sessions.put(id, session);
    final ExpandableArrayBuffer event = new ExpandableArrayBuffer();
    final SessionEventEncoder encoder =
        new SessionEventEncoder()
            .wrapAndApplyHeader(event, 0, new MessageHeaderEncoder())
            .clusterSessionId(id)
            .correlationId(correlationId)
            .leadershipTermId(0)
            .leaderMemberId(0)
            .code(EventCode.OK)
            .version(AeronCluster.Configuration.PROTOCOL_SEMANTIC_VERSION)
            .leaderHeartbeatTimeoutNs(SessionEventEncoder.leaderHeartbeatTimeoutNsNullValue())
            .detail("");
    greetings.add(
        new Greeting(
            session, event, MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength()));
  }

  @Override
  public void close() {
    aeron.close();
    driver.close();
  }
}
