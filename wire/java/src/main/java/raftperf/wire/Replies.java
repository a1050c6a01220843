// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import raftperf.wire.Request.Kind;

/** Encoded replies that are not sent yet. Not thread-safe. */
final class Replies {
  private static final int ERROR_TEXT_MAX = 1024;
  // A longer value is sent from the store's own array, or the waiting reads could fill the heap.
  private static final int COPIED_VALUE_MAX = 8 << 10;

  /** In the protocol's order. */
  enum Outcome { OK, MISMATCH, NOT_LEADER, BUSY, ERROR }

  /** A value that is sent after the first {@code offset} encoded bytes. */
  private record Shared(int offset, byte[] value) {}

  private ByteBuffer bytes = allocate(4096);
  private final List<Shared> shared = new ArrayList<>();
  private long sharedSize;

  long size() {
    return bytes.position() + sharedSize;
  }

  void writeTo(OutputStream out) throws IOException {
    int sent = 0;
    for (Shared each : shared) {
      out.write(bytes.array(), sent, each.offset - sent);
      out.write(each.value);
      sent = each.offset;
    }
    out.write(bytes.array(), sent, bytes.position() - sent);
  }

  void clear() {
    bytes.clear();
    shared.clear();
    sharedSize = 0;
  }

  void empty(Kind kind, long id, Outcome outcome) {
    header(kind, id, outcome, 0);
  }

  /** With a log index or a key's value. */
  void value(Kind kind, long id, Outcome outcome, long value) {
    header(kind, id, outcome, Long.BYTES).putLong(value);
  }

  /** The reply to get_value. The value is null for an unwritten key, and must never change. */
  void storedValue(long id, byte[] value) {
    if (value == null) {
      empty(Kind.GET_VALUE, id, Outcome.OK);
    } else if (value.length <= COPIED_VALUE_MAX) {
      header(Kind.GET_VALUE, id, Outcome.OK, value.length).put(value);
    } else {
      int end = header(Kind.GET_VALUE, id, Outcome.OK, 0).position();
      bytes.putInt(end - Request.HEADER_SIZE, value.length);
      shared.add(new Shared(end, value));
      sharedSize += value.length;
    }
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

  void hello(long id, int version, int node, long runToken, int bodyMax) {
    header(Kind.HELLO, id, Outcome.OK, 20)
        .putInt(version).putInt(node).putLong(runToken).putInt(bodyMax);
  }

  void status(long id, int node, Raft.Status status, State.Totals totals, long runToken) {
    header(Kind.STATUS, id, Outcome.OK, 64)
        .putInt(node).putInt(status.role().ordinal()).putInt(status.leader()).putInt(0)
        .putLong(status.term()).putLong(status.commitIndex()).putLong(status.appliedIndex())
        .putLong(totals.operationCount()).putLong(totals.checksum()).putLong(runToken);
  }

  void bytes(Kind kind, long id, byte[] body) {
    header(kind, id, Outcome.OK, body.length).put(body);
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
