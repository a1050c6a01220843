// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;

/** A media driver and an Aeron client of this worker's own. */
public final class EmbeddedDriver implements AutoCloseable {
  private static final long CONNECTION_TIMEOUT_MIN_NS = TimeUnit.SECONDS.toNanos(1);
  /** Turns of the media driver in one call: enough to send a whole batch of the rig. */
  private static final int TURNS_MAX = 64;

  private final Transport transport = new Transport();
  private final MediaDriver driver;
  private final AgentInvoker driverInvoker;
  private final Aeron aeron;
  private final AgentInvoker aeronInvoker;
  private boolean isBusy;

  /** {@code onThisThread}: the media driver runs only inside {@link #run}. */
  EmbeddedDriver(String directory, boolean onThisThread, Window window, long heartbeatTimeoutNs) {
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .aeronDirectoryName(directory)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .threadingMode(onThisThread ? ThreadingMode.INVOKER : ThreadingMode.SHARED)
            .sharedIdleStrategy(new BackoffIdleStrategy(10, 10, 1_000, 50_000))
            .asyncTaskExecutorThreads(0)
            .termBufferSparseFile(true)
            .publicationConnectionTimeoutNs(connectionTimeoutNs(heartbeatTimeoutNs))
            // A cluster that restarts closes its sessions without telling their clients, and can
            // accept ingress again at once. Only the silence of the egress then ends the session.
            .imageLivenessTimeoutNs(connectionTimeoutNs(heartbeatTimeoutNs))
            .errorHandler(error -> {});
    transport.observe(context);
    driver = MediaDriver.launch(window.configure(context));
    driverInvoker = driver.sharedAgentInvoker();
    final Aeron.Context client =
        new Aeron.Context()
            .aeronDirectoryName(directory)
            .useConductorAgentInvoker(true)
            .errorHandler(error -> {});
    if (driverInvoker != null) {
      client.driverAgentInvoker(driverInvoker);
    }
    aeron = Aeron.connect(client);
    aeronInvoker = aeron.conductorAgentInvoker();
  }

  /**
   * The time without status messages after which the leader counts as dead. What is sent until then
   * is lost, but the client must not give up before the cluster does: it would wait for a new leader
   * that nobody elects. The last status message may precede the silence by one interval.
   */
  private static long connectionTimeoutNs(long heartbeatTimeoutNs) {
    return Math.max(
        CONNECTION_TIMEOUT_MIN_NS, heartbeatTimeoutNs + Configuration.statusMessageTimeoutNs());
  }

  Aeron aeron() {
    return aeron;
  }

  /** Runs the media driver, or null where it has a thread of its own. */
  AgentInvoker invoker() {
    return driverInvoker;
  }

  Transport transport() {
    return transport;
  }

  /** Lets the media driver send and receive until it has nothing to do. */
  void run() {
    if (driverInvoker != null) {
      int turns = 0;
      for (; turns < TURNS_MAX && driverInvoker.invoke() > 0; ++turns) {
        Thread.onSpinWait();
      }
      isBusy = turns == TURNS_MAX;
    }
  }

  /** Whether the last {@link #run} left work, such as the rest of a large message. */
  boolean isBusy() {
    return isBusy;
  }

  /** Housekeeping of the Aeron client: new connections, lost ones, its own keep-alive. */
  void runClient() {
    aeronInvoker.invoke();
  }

  @Override
  public void close() {
    aeron.close();
    run();
    driver.close();
  }
}
