// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;

import io.aeron.driver.MediaDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.Optional;
import org.agrona.BitUtil;

/** A receiver window and the buffers that it needs, in bytes. */
public record Window(int requested, int socketBufferMax) {
  /**
   * What Linux allows by default. The kernel counts about a KiB for a datagram, however little is in
   * it, so a buffer as long as a small window loses small messages when its reader is late.
   */
  private static final int SOCKET_BUFFER_MIN = 208 * 1024;

  private static final int TERM_MIN = 1 << 20;
  private static final int TERM_MAX = 1 << 30;

  /** With this machine's limit on socket buffers. */
  public static Window of(int requested) {
    try (DatagramChannel probe = DatagramChannel.open()) {
      probe.setOption(StandardSocketOptions.SO_RCVBUF, Integer.MAX_VALUE);
      return new Window(requested, probe.getOption(StandardSocketOptions.SO_RCVBUF));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A window beyond the socket buffer would turn back pressure into packet loss. */
  public int length() {
    return requested <= socketBufferMax ? requested : Integer.highestOneBit(socketBufferMax);
  }

  /**
   * For ingress and egress. Aeron limits the window to half a term, and a message with its session
   * header to an eighth.
   */
  public int termLength(int messageLength) {
    final int half = BitUtil.findNextPositivePowerOfTwo(Math.min(length(), TERM_MAX / 2));
    final int eighth = BitUtil.findNextPositivePowerOfTwo(SESSION_HEADER_LENGTH + messageLength);
    return Math.max(TERM_MIN, Math.max(2 * half, 8 * eighth));
  }

  /** The largest datagram up to {@code wanted} that Aeron accepts, and of which two fit. */
  public int mtu(int wanted) {
    return Math.min(wanted, length() / 2) / FRAME_ALIGNMENT * FRAME_ALIGNMENT;
  }

  /** Present if the window is smaller than requested. */
  public Optional<String> warning() {
    if (length() == requested) {
      return Optional.empty();
    }
    final String remedy = "run: sudo sysctl net.core.rmem_max=" + requested;
    return Optional.of("window reduced to " + length() + " bytes by the kernel's limit; " + remedy);
  }

  public MediaDriver.Context configure(MediaDriver.Context context) {
    return context
        .initialWindowLength(length())
        .socketRcvbufLength(Math.max(length(), SOCKET_BUFFER_MIN));
  }
}
