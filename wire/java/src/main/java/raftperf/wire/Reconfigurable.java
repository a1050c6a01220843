// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.util.concurrent.Future;

/** A library whose members can change. With a plain {@link Raft}, a server lists none. */
public interface Reconfigurable extends Raft {
  Members members();

  /**
   * Called on a leader, again and again, until it completes with true: the result is committed. An
   * exception is the reason for a refusal.
   */
  Future<Boolean> change(Change change);
}
