// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One session with the cluster, for one worker. Created and called by the plug-in, always on the
 * same thread; nothing blocks but the constructor and {@link #close}, and nothing is allocated for
 * a message. Redirects, keep-alives and new leaders are the official client's business.
 */
public final class ClusterClient implements AutoCloseable, EgressListener {
  private static final int NODE_MTU = 8 * 1024; // The most that the knob mtu allows.

  private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
  /** The official client hands over at most so many messages in one poll. */
  private static final int EGRESS_FRAGMENTS = 10;

  private final UnsafeBuffer requests;
  private final int messageLength;
  private final Report report;
  private final StoreReplies storeReplies; // null if the messages are echoes
  private final MediaDirectory directory;
  private final EmbeddedDriver driver;
  private final AeronCluster.Context context;

  private AeronCluster.AsyncConnect connecting;
  private AeronCluster session;
  private String problem = "";
  private long arrivalNs;
  private long keepAliveAt;
  private long datagramsSeen;

  /**
   * @param requestMemory messages of {@code messageLength} bytes, one after the other
   * @param isStore they are {@link StoreMessage}s, and a get fills only the start of its place
   * @param valueMemory see {@link StoreReplies}; null if the values of gets are not wanted
   * @param reportMemory see {@link Report}
   * @param ingressEndpoints in Aeron's notation: {@code 0=host:port,1=host:port}
   * @param egressHost the address at which the cluster reaches this machine
   * @param token makes the name of the media driver's directory unique
   * @param driverOnThisThread else the media driver has a thread of its own
   * @param timeoutNs of connecting
   * @param windowLength the receiver window in bytes
   * @param heartbeatTimeoutNs after which the cluster replaces a silent leader
   */
  public ClusterClient(
      ByteBuffer requestMemory,
      int messageLength,
      boolean isStore,
      ByteBuffer valueMemory,
      ByteBuffer reportMemory,
      String ingressEndpoints,
      String egressHost,
      long token,
      boolean driverOnThisThread,
      long timeoutNs,
      int windowLength,
      long heartbeatTimeoutNs)
      throws IOException {
    this.requests = new UnsafeBuffer(requestMemory);
    this.messageLength = messageLength;
    this.report = new Report(reportMemory);
    this.storeReplies =
        isStore ? new StoreReplies(report, this::arrival, valueMemory, messageLength) : null;
    final Window window = Window.of(windowLength);
    window.warning().ifPresent(text -> System.err.println("Aeron client: " + text));
    final String term = "term-length=" + window.termLength(messageLength);
    // The nodes may have a larger window, and datagrams that do not fit into this one.
    final int mtu = window.mtu(NODE_MTU);
    final String egress = mtu < NODE_MTU ? term + "|mtu=" + mtu : term;
    this.directory = MediaDirectory.create("raftperf-aeron-client", token);
    this.driver =
        new EmbeddedDriver(
            directory.path().toString(), driverOnThisThread, window, heartbeatTimeoutNs);
    this.context =
        new AeronCluster.Context()
            .aeron(driver.aeron())
            .ownsAeronClient(false)
            // For the connection to a new leader it waits inside of a poll.
            .agentInvoker(driver.invoker())
            .idleStrategy(BusySpinIdleStrategy.INSTANCE)
            .ingressChannel("aeron:udp?" + term)
            .ingressEndpoints(ingressEndpoints)
            .egressChannel("aeron:udp?endpoint=" + egressHost + ":0|" + egress)
            .messageTimeoutNs(timeoutNs)
            .errorHandler(error -> {})
            .controlledEgressListener(storeReplies)
            .egressListener(this);
  }

  /** Begins to connect if there is no session; the outcome is the state of a later report. */
  public void connect() {
    if (connecting == null && (session == null || session.isClosed())) {
      connecting = AeronCluster.asyncConnect(context.clone());
    }
  }

  /** Why the last attempt to connect failed, or "". */
  public String problem() {
    return problem;
  }

  /** Offers the first {@code count} messages and sends them. Returns how many were taken. */
  public int submit(int count) {
    int taken = 0;
    if (session != null && !session.isClosed()) {
      while (taken < count && offer(taken * messageLength)) {
        ++taken;
      }
    }
    driver.run();
    tellWhetherThereIsMore();
    return taken;
  }

  /**
   * Sending also empties the sockets, and then nothing would wake a rig that waits for them to be
   * readable.
   */
  private void tellWhetherThereIsMore() {
    report.hasMore(driver.isBusy() || driver.transport().datagramsReceived() != datagramsSeen);
  }

  /**
   * An administrative action of the log (it changes its buffer) is over at once and tried again;
   * back pressure, a lost leader and a closed session leave the message with the rig.
   */
  private boolean offer(int offset) {
    final boolean isGet =
        storeReplies != null && StoreMessage.tag(requests, offset) == StoreMessage.GET;
    final int length = isGet ? StoreMessage.REQUEST_HEADER : messageLength;
    long result = session.offer(requests, offset, length);
    if (result == Publication.ADMIN_ACTION) {
      result = session.offer(requests, offset, length);
    }
    return result > 0;
  }

  /** Receives what has come. Returns the number of answers in the report. */
  public int poll() {
    report.begin();
    if (storeReplies != null) {
      storeReplies.begin();
    }
    driver.run();
    driver.runClient();
    if (connecting != null) {
      pollConnecting();
    }
    if (session != null && !session.isClosed()) {
      pollSession();
    }
    for (Integer socket = nextSocket(); socket != null; socket = nextSocket()) {
      report.socket(socket);
    }
    tellWhetherThereIsMore();
    final boolean open = session != null && !session.isClosed();
    return report.end(
        state(open), open ? session.leaderMemberId() : -1, open ? session.leadershipTermId() : -1);
  }

  private Integer nextSocket() {
    return report.hasRoomForSocket() ? driver.transport().takeOpened() : null;
  }

  private int state(boolean open) {
    if (open) {
      return session.ingressPublication().isConnected() ? Report.CONNECTED : Report.NO_LEADER;
    }
    return connecting != null ? Report.CONNECTING : Report.CLOSED;
  }

  private void pollConnecting() {
    try {
      final AeronCluster connected = connecting.poll();
      if (connected != null) {
        session = connected;
        connecting = null;
        problem = "";
      }
    } catch (RuntimeException e) {
      problem = String.valueOf(e.getMessage());
      CloseHelper.quietClose(connecting);
      connecting = null;
    }
  }

  private void pollSession() {
    final long datagrams = driver.transport().datagramsReceived();
    int received = EGRESS_FRAGMENTS;
    while (received >= EGRESS_FRAGMENTS && hasRoom()) {
      arrivalNs = 0;
      received = storeReplies == null ? session.pollEgress() : session.controlledPollEgress();
    }
    if (received < EGRESS_FRAGMENTS && !hasLeftAValue()) {
      datagramsSeen = datagrams;
    }
    final long now = System.nanoTime();
    if (now - keepAliveAt > 0 && !session.isClosed()) {
      keepAliveAt = now + KEEP_ALIVE_NS;
      session.sendKeepAlive();
      driver.run();
    }
  }

  private boolean hasRoom() {
    return report.hasRoomFor(EGRESS_FRAGMENTS) && !hasLeftAValue();
  }

  private boolean hasLeftAValue() {
    return storeReplies != null && storeReplies.isFull();
  }

  /** One clock read serves the ten messages of a poll at the most: less than a microsecond. */
  private long arrival() {
    if (arrivalNs == 0) {
      arrivalNs = System.nanoTime();
    }
    return arrivalNs;
  }

  @Override
  public void onMessage(
      long clusterSessionId,
      long timestamp,
      DirectBuffer buffer,
      int offset,
      int length,
      Header header) {
    final boolean isWhole = length == messageLength;
    final long check =
        isWhole && length >= 2 * Long.BYTES ? buffer.getLong(offset + length - Long.BYTES) : 0;
    report.answer(isWhole ? buffer.getLong(offset) : 0, arrival(), check);
  }

  /** Datagrams sent and received with messages in them, then what {@link JvmCost} reads. */
  public long[] statistics() {
    final long[] jvm = JvmCost.read();
    return new long[] {
      driver.transport().datagramsSent(),
      driver.transport().datagramsReceived(),
      jvm[0],
      jvm[1],
      jvm[2],
      jvm[3]
    };
  }

  @Override
  public void close() {
    CloseHelper.quietClose(connecting);
    CloseHelper.quietClose(session);
    CloseHelper.quietClose(driver);
    CloseHelper.quietClose(directory);
  }
}
