// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;

/**
 * The messages of the key-value store, in little-endian words of 64 bits.
 * src/loadgen/drivers/aeron/store_message.h has the same layout.
 *
 * <pre>
 * request              reply
 * PUT, id, key, value  PUT, id
 * GET, id, key         GET, id, value; or MISSING, id; or TOO_LARGE, id
 * </pre>
 *
 * <p>Any other request is an echo. An echo begins with its id, and no id is as high as a tag.
 */
public final class StoreMessage {
  public static final long PUT = -1;
  public static final long GET = -2;
  public static final long MISSING = -3;

  /** The value exceeds the largest message of the egress channel that the client chose. */
  public static final long TOO_LARGE = -4;

  public static final int ID_OFFSET = Long.BYTES;
  public static final int KEY_OFFSET = 2 * Long.BYTES;
  public static final int REQUEST_HEADER = 3 * Long.BYTES;
  public static final int REPLY_HEADER = 2 * Long.BYTES;

  private StoreMessage() {}

  public static boolean isPut(DirectBuffer buffer, int offset, int length) {
    return length > REQUEST_HEADER && tag(buffer, offset) == PUT;
  }

  public static boolean isGet(DirectBuffer buffer, int offset, int length) {
    return length == REQUEST_HEADER && tag(buffer, offset) == GET;
  }

  public static long tag(DirectBuffer buffer, int offset) {
    return buffer.getLong(offset, LITTLE_ENDIAN);
  }

  public static long id(DirectBuffer buffer, int offset) {
    return buffer.getLong(offset + ID_OFFSET, LITTLE_ENDIAN);
  }

  public static long key(DirectBuffer buffer, int offset) {
    return buffer.getLong(offset + KEY_OFFSET, LITTLE_ENDIAN);
  }
}
