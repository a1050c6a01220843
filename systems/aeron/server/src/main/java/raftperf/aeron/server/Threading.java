// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * How many threads a node has and what they do without work.
 *
 * <p>{@code dedicated} and {@code spin} are for a machine with at least seven cores a node: each
 * thread that a message passes through then has one, and never sleeps.
 */
record Threading(boolean dedicated, boolean spins, long parkMaxNs, boolean sharesCores) {
  private static final long PARK_MIN_NS = 1_000;
  private static final long PARK_WITH_OWN_CORES_NS = 100_000;
  private static final long PARK_WITH_SHARED_CORES_NS = 250_000;
  private static final int SHARED_THREADS = 4;
  private static final int DEDICATED_THREADS = 7;

  static Threading of(Options options) {
    return of(options, Runtime.getRuntime().availableProcessors());
  }

  /** Frequent polling lowers latency only while it takes no core from a thread that has work. */
  static Threading of(Options options, int cores) {
    final boolean dedicated = options.is("threading", "dedicated", "shared");
    long parkMaxNs = options.duration("idle-max");
    final long nodes = options.endpoints("clients").stream().filter(Threading::isLocal).count();
    final long threads = Math.max(1, nodes) * (dedicated ? DEDICATED_THREADS : SHARED_THREADS);
    final boolean sharesCores = cores < threads;
    if (parkMaxNs == 0) {
      parkMaxNs = sharesCores ? PARK_WITH_SHARED_CORES_NS : PARK_WITH_OWN_CORES_NS;
    }
    return new Threading(dedicated, options.is("idle", "spin", "backoff"), parkMaxNs, sharesCores);
  }

  private static boolean isLocal(String endpoint) {
    try {
      final InetAddress host =
          InetAddress.getByName(endpoint.substring(0, endpoint.lastIndexOf(':')));
      return host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null;
    } catch (IOException e) {
      return false; // Aeron reports a name that does not resolve.
    }
  }

  /**
   * Aeron names a shared media driver's thread after its directory, of which the kernel keeps 15
   * characters. It does so after the factory, so the thread renames itself.
   */
  static ThreadFactory named(String name) {
    return task ->
        new Thread(
            () -> {
              Thread.currentThread().setName(name);
              task.run();
            });
  }

  ThreadingMode driver() {
    return dedicated ? ThreadingMode.DEDICATED : ThreadingMode.SHARED;
  }

  ArchiveThreadingMode archive() {
    return dedicated ? ArchiveThreadingMode.DEDICATED : ArchiveThreadingMode.SHARED;
  }

  /** For the threads on a message's way. */
  Supplier<IdleStrategy> idle() {
    return spins ? () -> BusySpinIdleStrategy.INSTANCE : this::backoff;
  }

  /** For all others. */
  IdleStrategy backoff() {
    if (sharesCores) {
      // Yields and very short sleeps would cost some twenty context switches after each message.
      return new BackoffIdleStrategy(0, 0, Math.min(PARK_WITH_OWN_CORES_NS, parkMaxNs), parkMaxNs);
    }
    return new BackoffIdleStrategy(10, 10, PARK_MIN_NS, Math.max(PARK_MIN_NS, parkMaxNs));
  }
}
