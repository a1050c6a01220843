// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A client's frame. The body is a little-endian view of what was received. */
record Request(Kind kind, long id, ByteBuffer body) {
  static final int HEADER_SIZE = 16;
  static final int BODY_MAX = Long.BYTES + Store.VALUE_MAX;
  static final int KIND_OFFSET = 4;
  static final int ID_OFFSET = 8;
  private static final long MAGIC = 0x4552495754464152L;

  /** In the protocol's order, from 1. */
  enum Kind {
    HELLO(12, 12), APPEND(1, BODY_MAX), COMPARE_AND_SET(24, 24), GET(8, 8), STATUS(0, 0),
    TRANSFER_LEADER(4, 4), APPLIED_WRITES(16, 16), MEMBERS(0, 0), CHANGE_MEMBERS(16, 520),
    PUT(9, BODY_MAX), GET_VALUE(8, 8), DELAY_APPLY(8, 8), GROUPS(0, 0), START_GROUPS(8, 8),
    SPREAD_GROUPS(0, 0), GROUP_WRITES(24, 24);

    private static final Kind[] ALL = values();
    private final int bodyMin;
    private final int bodyMax;

    Kind(int bodyMin, int bodyMax) {
      this.bodyMin = bodyMin;
      this.bodyMax = bodyMax;
    }

    int code() {
      return ordinal() + 1;
    }

    boolean controlsGroups() {
      return this == GROUPS || this == START_GROUPS || this == SPREAD_GROUPS;
    }

    boolean isRead() {
      return this == GET || this == GET_VALUE;
    }
  }

  /**
   * Takes the next frame from little-endian input, or returns null if it has not all come yet.
   *
   * @throws ProtocolException with the reason to close the connection (SPEC.md, section 6)
   */
  static Request parse(ByteBuffer input, boolean isFirst) throws ProtocolException {
    if (input.remaining() < HEADER_SIZE) {
      return null;
    }
    int start = input.position();
    int length = input.getInt(start);
    int code = input.get(start + KIND_OFFSET);
    require(length >= 0 && length <= BODY_MAX, "body length above the maximum");
    require(input.getShort(start + 6) == 0, "reserved field is not 0");
    require(code >= 0, "a reply from a client");
    require(code >= 1 && code <= Kind.ALL.length, "unknown kind");
    require(input.get(start + 5) == 0, "a request with a status");
    Kind kind = Kind.ALL[code - 1];
    require(length >= kind.bodyMin && length <= kind.bodyMax
        && (kind != Kind.CHANGE_MEMBERS || length % Long.BYTES == 0), "body length does not fit the kind");
    require(isFirst == (kind == Kind.HELLO), "hello is the first frame and comes once");
    if (input.remaining() < HEADER_SIZE + length) {
      return null;
    }
    ByteBuffer body = input.slice(start + HEADER_SIZE, length).order(ByteOrder.LITTLE_ENDIAN);
    require(!isFirst || body.getLong(0) == MAGIC, "hello with a wrong magic");
    input.position(start + HEADER_SIZE + length);
    return new Request(kind, input.getLong(start + ID_OFFSET), body);
  }

  /** The frame as a log entry, with a ticket in place of its id. */
  byte[] toEntry(long ticket) {
    int length = body.limit();
    return ByteBuffer.allocate(HEADER_SIZE + length).order(ByteOrder.LITTLE_ENDIAN)
        .putInt(length).putInt(kind.code()).putLong(ticket).put(HEADER_SIZE, body, 0, length)
        .array();
  }

  private static void require(boolean condition, String reason) throws ProtocolException {
    if (!condition) {
      throw new ProtocolException(reason);
    }
  }
}
