// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The wait for {@link Raft#confirm}, which ends even if the library never answers. */
final class Confirmation {
  private static final long POLL_MS = 100;
  private static final int POLLS_MAX = 100;

  private Confirmation() {}

  /**
   * Returns whether the waiting reads may be answered from this node's state. It gives up when the
   * leader is lost or replaced: a request to the old one would hold up all later reads.
   */
  static boolean await(Raft raft) throws InterruptedException {
    Future<Boolean> confirmed = raft.confirm();
    int firstLeader = Raft.NO_NODE;
    for (int poll = 0; poll < POLLS_MAX; poll++) {
      try {
        return confirmed.get(POLL_MS, TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        return false;
      } catch (TimeoutException e) {
        int leader = raft.status().leader();
        firstLeader = poll == 0 ? leader : firstLeader;
        if (leader == Raft.NO_NODE || leader != firstLeader) {
          return false;
        }
      }
    }
    return false;
  }
}
