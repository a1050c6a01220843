// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The options of every server.
 *
 * @param nodes the addresses at which the nodes reach each other
 * @param dir exists when the library starts, and is empty at a node's first start
 * @param pendingMax requests in flight above which clients are told busy
 */
public record Options(int node, List<Address> nodes, Address listen, Path dir, long runToken,
    int pendingMax, Duration drainTimeout) {
  // As in the other kits.
  private static final int PENDING_MAX = 4096;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  /** The host is as it was given: an IPv6 address has its brackets. */
  public record Address(String host, int port) {
    static Address parse(String text) {
      int colon = text.lastIndexOf(':');
      int port = Integer.parseInt(text.substring(colon + 1));
      if (colon < 1 || port < 0 || port > 0xFFFF) {
        throw new IllegalArgumentException(text);
      }
      return new Address(text.substring(0, colon), port);
    }

    InetSocketAddress resolve() {
      return new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  static Options read(Flags flags) {
    List<Address> nodes = flags.get("--nodes", "HOST:PORT of every node, with commas",
        text -> Arrays.stream(text.split(",")).map(Address::parse).toList());
    int node = flags.get("--node", "this node's place in --nodes, from 0", text -> {
      int place = Integer.parseInt(text);
      return place >= 0 && place < nodes.size() ? place : null;
    });
    return new Options(node, nodes, flags.get("--listen", "HOST:PORT for clients", Address::parse),
        flags.get("--dir", "a directory for this node's data", Path::of),
        flags.get("--run-token", "a number of 64 bits", Long::parseUnsignedLong),
        flags.count("--pending-max", 1).orElse(PENDING_MAX),
        flags.duration("--drain-timeout").orElse(DRAIN_TIMEOUT));
  }

  /** This node's among the nodes. */
  public Address address() {
    return nodes.get(node);
  }
}
