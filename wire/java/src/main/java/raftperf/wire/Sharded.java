// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;

/** The Raft of group 0 in a process that can run more groups (SPEC.md, section 12). */
public interface Sharded extends Raft {
  /** Called for one group at a time, from 1 on, and again after a restart. */
  Raft startGroup(int group, Server server) throws IOException;
}
