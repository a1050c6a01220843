// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The options of every server.
 *
 * @param nodes the addresses at which the nodes reach each other
 * @param dir exists when the library starts, and is empty at a node's first start
 * @param pendingMax requests in flight above which clients are told busy
 * @param founders how many of the nodes are the first members
 * @param joinAs the id of this node as a new member, which founds no cluster; null for a founder
 * @param applyTime how long each write waits on the thread that applies it
 */
public record Options(int node, List<Address> nodes, Address listen, Path dir, long runToken,
    int pendingMax, Duration drainTimeout, int founders, Integer joinAs, Duration applyTime) {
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
    int founders = flags.count("--founders", 1).orElse(nodes.size());
    Integer joinAs = flags.count("--join-as", 0).orElse(null);
    if (founders > nodes.size() || (joinAs != null && Members.nodeOf(joinAs) != node)) {
      throw new IllegalArgumentException("--join-as must be --node plus a multiple of 1000, and "
          + "--founders at most the number of --nodes");
    }
    return new Options(node, nodes, flags.get("--listen", "HOST:PORT for clients", Address::parse),
        flags.get("--dir", "a directory for this node's data", Path::of),
        flags.get("--run-token", "a number of 64 bits", Long::parseUnsignedLong),
        flags.count("--pending-max", 1).orElse(PENDING_MAX),
        flags.duration("--drain-timeout").orElse(DRAIN_TIMEOUT), founders, joinAs,
        flags.duration("--apply-time").orElse(Duration.ZERO));
  }

  /** This member's id. */
  public long member() {
    return joinAs == null ? node : joinAs;
  }

  /** The ids with which a new node begins: none if it joins. */
  public List<Long> firstMembers() {
    return LongStream.range(0, joinAs == null ? founders : 0).boxed().toList();
  }

  /** This node's among the nodes. */
  public Address address() {
    return nodes.get(node);
  }
}
