// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.net.Socket;

/** What a leader does before it stops. */
final class Handover {
  private static final long POLL_MS = 5;
  // Each probe is a connection, which takes a cold successor's time from its election.
  private static final int POLLS_PER_PROBE = 100;
  private static final int POLLS_PER_REQUEST = 40;
  private static final int CONNECT_TIMEOUT_MS = 500;

  private Handover() {}

  /**
   * Moves the leadership of this node to the next one that is up. Returns once another node leads,
   * none is left, or the drain timeout has passed. A candidate may be paused or far behind, so each
   * but the last gets only half of the time that remains.
   */
  static void perform(Raft raft, Options options) throws InterruptedException {
    if (!raft.isLeader()) {
      return;
    }
    long deadline = System.nanoTime() + options.drainTimeout().toNanos();
    for (int step = 1; step < options.nodes().size(); step++) {
      int to = (options.node() + step) % options.nodes().size();
      if (raft instanceof Reconfigurable library && library.members().voterAt(to) == null) {
        continue;
      }
      long now = System.nanoTime();
      long until = step + 1 < options.nodes().size() ? now + (deadline - now) / 2 : deadline;
      for (int poll = 0; until - System.nanoTime() > 0; poll++) {
        if (poll % POLLS_PER_PROBE == 0 && !listens(options.nodes().get(to))) {
          break;
        }
        // The library may refuse until its transfer to the previous candidate has timed out.
        if (poll == 0 || (step > 1 && poll % POLLS_PER_REQUEST == 0)) {
          raft.transferLeader(to);
        }
        Thread.sleep(POLL_MS);
        int leader = raft.status().leader();
        if (leader != Raft.NO_NODE && leader != options.node()) {
          Events.log("handed_over", "to", leader);
          return;
        }
      }
    }
  }

  static boolean listens(Options.Address address) {
    try (Socket socket = new Socket()) {
      socket.connect(address.resolve(), CONNECT_TIMEOUT_MS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
