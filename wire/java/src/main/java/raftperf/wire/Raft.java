// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.util.List;
import java.util.concurrent.Future;

/**
 * A library under test. Its methods are called from any thread, never under the server's lock. It
 * ends with the process, which its log has to bear anyway. Nodes are counted from 0.
 */
public interface Raft {
  /** Stands for a leader that nobody knows. */
  int NO_NODE = -1;

  /** In the protocol's order. */
  enum Role { FOLLOWER, CANDIDATE, LEADER, UNAVAILABLE }

  /** The applied index counts the library's own entries too, which the server never sees. */
  record Status(Role role, int leader, long term, long commitIndex, long appliedIndex) {
    public static final Status UNAVAILABLE = new Status(Role.UNAVAILABLE, NO_NODE, 0, 0, 0);
  }

  Status status();

  /** Whether writes are worth proposing. It is asked for each batch, so it should take no lock. */
  boolean isLeader();

  /**
   * Puts entries into the log; it may keep and not change them. Each ends in {@link Server#apply},
   * {@link Server#refuse}, {@link Server#refuseAsBusy} or {@link Server#abandon}. While it blocks,
   * the connection that sent them is not read.
   */
  void propose(List<byte[]> entries);

  /**
   * Completes with true once all that any node acknowledged before the call has been applied here.
   * All reads that wait share one call, and there is one at a time.
   */
  Future<Boolean> confirm();

  /** Whether {@link #confirm} also works on a follower, which then serves reads. */
  default boolean hasFollowerReads() {
    return false;
  }

  /** The size of the largest entry that {@link #propose} takes. A larger write is an error. */
  default int entrySizeMax() {
    return Integer.MAX_VALUE;
  }

  /** Starts the transfer, and does not wait for its end. */
  void transferLeader(int to);
}
