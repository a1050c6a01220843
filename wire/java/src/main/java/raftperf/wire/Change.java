// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.TreeSet;

/** A change of the members. It has one id, unless its action is SET_VOTERS. */
public record Change(Action action, Set<Long> ids) {
  /** In the protocol's order, from 1. */
  public enum Action { ADD_LEARNER, ADD_VOTER, REMOVE, SET_VOTERS }

  /** Throws IllegalArgumentException with the text of the reply. */
  static Change read(ByteBuffer body, int nodeCount) {
    long code = body.getLong(0);
    int count = Action.values().length;
    if (code < 1 || code > count || (code < count && body.limit() != 2 * Long.BYTES)) {
      throw new IllegalArgumentException("no such action with this number of ids");
    }
    Set<Long> ids = new TreeSet<>();
    for (int at = Long.BYTES; at < body.limit(); at += Long.BYTES) {
      if (Members.nodeOf(body.getLong(at)) >= nodeCount) {
        throw new IllegalArgumentException("an id names no node");
      }
      ids.add(body.getLong(at));
    }
    return new Change(Action.values()[(int) code - 1], ids);
  }

  /** The voters that result from these. */
  public Set<Long> votersAfter(Set<Long> before) {
    Set<Long> after = new TreeSet<>(action == Action.SET_VOTERS ? ids : before);
    if (action == Action.ADD_VOTER) {
      after.addAll(ids);
    } else if (action == Action.REMOVE) {
      after.removeAll(ids);
    }
    return after;
  }
}
