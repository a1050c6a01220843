// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import raftperf.wire.Request.Kind;

/** Encoded replies that are not sent yet. Not thread-safe. */
final class Replies {
  private static final int ERROR_TEXT_MAX = 1024;

  /** In the protocol's order. */
  enum Outcome { OK, MISMATCH, NOT_LEADER, BUSY, ERROR }

  private ByteBuffer bytes = allocate(4096);

  /** The first {@link #size} bytes are the replies. */
  byte[] array() {
    return bytes.array();
  }

  int size() {
    return bytes.position();
  }

  void clear() {
    bytes.clear();
  }

  void empty(Kind kind, long id, Outcome outcome) {
    header(kind, id, outcome, 0);
  }

  /** With a log index or a key's value. */
  void value(Kind kind, long id, Outcome outcome, long value) {
    header(kind, id, outcome, Long.BYTES).putLong(value);
  }

  void notLeader(Kind kind, long id, int hint) {
    header(kind, id, Outcome.NOT_LEADER, Integer.BYTES).putInt(hint);
  }

  /** Cuts a long text between two characters. */
  void error(Kind kind, long id, String text) {
    ByteBuffer encoded = ByteBuffer.allocate(ERROR_TEXT_MAX);
    StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text), encoded, true);
    header(kind, id, Outcome.ERROR, encoded.position()).put(encoded.flip());
  }

  void hello(long id, int version, int node, long runToken) {
    header(Kind.HELLO, id, Outcome.OK, 20)
        .putInt(version).putInt(node).putLong(runToken).putInt(Request.BODY_MAX);
  }

  void status(long id, int node, Raft.Status status, State.Totals totals, long runToken) {
    header(Kind.STATUS, id, Outcome.OK, 64)
        .putInt(node).putInt(status.role().ordinal()).putInt(status.leader()).putInt(0)
        .putLong(status.term()).putLong(status.commitIndex()).putLong(status.appliedIndex())
        .putLong(totals.operationCount()).putLong(totals.checksum()).putLong(runToken);
  }

  void appliedWrites(long id, byte[] page) {
    header(Kind.APPLIED_WRITES, id, Outcome.OK, page.length).put(page);
  }

  void members(long id, Members members) {
    Set<Long> all = members.all();
    ByteBuffer body = header(Kind.MEMBERS, id, Outcome.OK, Long.BYTES * (1 + 2 * all.size()))
        .putLong(members.isUncommitted() ? 1 : 0);
    all.forEach(each -> body.putLong(each).putLong(
        (members.voters().contains(each) ? 1 : 0) + (members.outgoing().contains(each) ? 2 : 0)));
  }

  private ByteBuffer header(Kind kind, long id, Outcome outcome, int length) {
    while (bytes.remaining() < Request.HEADER_SIZE + length) {
      bytes = allocate(2 * bytes.capacity()).put(bytes.flip());
    }
    return bytes.putInt(length).put((byte) (kind.code() | 0x80)).put((byte) outcome.ordinal())
        .putShort((short) 0).putLong(id);
  }

  private static ByteBuffer allocate(int capacity) {
    return ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
  }
}
