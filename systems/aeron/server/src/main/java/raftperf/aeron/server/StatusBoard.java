// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

/**
 * Where the service's thread leaves a consistent copy of its state for the status document.
 * Written once a duty cycle, not once a message, so that telling costs the service nothing.
 */
final class StatusBoard {
  /** {@code leader} is -1 before the first term. Positions are bytes of the log. */
  record Entry(int leader, long appliedPosition, long operationCount, long checksum) {}

  private final ReplicaState replica = new ReplicaState();
  private int leader = -1;
  private long appliedPosition;
  private long operationCount;
  private long checksum;
  private long sinceSnapshot;
  private boolean hasSnapshotOfValues;

  /** The state itself, whose ledger is too large to be copied in each duty cycle. */
  ReplicaState replica() {
    return replica;
  }

  synchronized void publish(long position, ReplicaState state, long messagesSinceSnapshot) {
    sinceSnapshot = messagesSinceSnapshot;
    appliedPosition = position;
    operationCount = state.operationCount();
    checksum = state.checksum();
  }

  synchronized void publishLeader(int memberId) {
    leader = memberId;
  }

  synchronized void publishSnapshot(ReplicaState state) {
    sinceSnapshot = 0;
    hasSnapshotOfValues = state.keyCount() > 0;
  }

  /** Messages, gets included, applied since the last snapshot that was taken or loaded. */
  synchronized long sinceSnapshot() {
    return sinceSnapshot;
  }

  /** Whether the store had any value in the last snapshot that was begun or loaded. */
  synchronized boolean hasSnapshotOfValues() {
    return hasSnapshotOfValues;
  }

  synchronized Entry read() {
    return new Entry(leader, appliedPosition, operationCount, checksum);
  }
}
