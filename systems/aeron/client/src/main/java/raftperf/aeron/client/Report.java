// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What one poll tells the plug-in, in memory that the plug-in owns: a head, then one answer after
 * the other. src/loadgen/drivers/aeron/java_client.h has the same layout.
 */
final class Report {
  private static final int STATE = 0;
  private static final int LEADER = 4;
  private static final int TERM = 8;
  private static final int HAS_MORE = 16;
  private static final int SOCKETS = 20;
  private static final int SOCKET = 24;
  private static final int SOCKETS_MAX = 10;
  private static final int ANSWERS = 64;
  private static final int ANSWER_LENGTH = 24;

  static final int CLOSED = 0;
  static final int CONNECTING = 1;
  static final int NO_LEADER = 2;
  static final int CONNECTED = 3;

  private final UnsafeBuffer buffer;
  private final int answersMax;
  private int answers;
  private int sockets;

  Report(ByteBuffer memory) {
    memory.order(ByteOrder.nativeOrder());
    buffer = new UnsafeBuffer(memory);
    answersMax = (memory.capacity() - ANSWERS) / ANSWER_LENGTH;
  }

  void begin() {
    answers = 0;
    sockets = 0;
  }

  /** {@code check}: the last word of an echo, or 0 if it has only one; else the reply's tag. */
  void answer(long id, long arrivalNs, long check) {
    final int at = ANSWERS + answers++ * ANSWER_LENGTH;
    buffer.putLong(at, id);
    buffer.putLong(at + 8, arrivalNs);
    buffer.putLong(at + 16, check);
  }

  boolean hasRoomFor(int count) {
    return answers + count <= answersMax;
  }

  boolean hasRoomForSocket() {
    return sockets < SOCKETS_MAX;
  }

  void socket(int descriptor) {
    buffer.putInt(SOCKET + sockets++ * Integer.BYTES, descriptor);
  }

  /** Whether answers are received already that only the next poll will hand over. */
  void hasMore(boolean more) {
    buffer.putInt(HAS_MORE, more ? 1 : 0);
  }

  /** Returns the number of answers. */
  int end(int state, int leader, long term) {
    buffer.putInt(STATE, state);
    buffer.putInt(LEADER, leader);
    buffer.putLong(TERM, term);
    buffer.putInt(SOCKETS, sockets);
    return answers;
  }
}
