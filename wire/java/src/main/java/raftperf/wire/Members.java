// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A node's list of the members (SPEC.md, section 8).
 *
 * @param outgoing the earlier voters, during a joint change
 */
public record Members(Set<Long> voters, Set<Long> outgoing, Set<Long> learners,
    boolean isUncommitted) {
  /** A member's id is its node's index, plus this for each generation. */
  public static final long IDS_PER_GENERATION = 1000;

  public static int nodeOf(long id) {
    return (int) Long.remainderUnsigned(id, IDS_PER_GENERATION);
  }

  /** Returns the id of a node that votes, or null. */
  public Long voterAt(int node) {
    return voters.stream().filter(id -> nodeOf(id) == node).findAny().orElse(null);
  }

  SortedSet<Long> all() {
    SortedSet<Long> all = new TreeSet<>(voters);
    all.addAll(outgoing);
    all.addAll(learners);
    return all;
  }
}
