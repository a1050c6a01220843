// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import raftperf.wire.Request.Kind;

/**
 * What the protocol's operations change: a compare-and-set map, in which a key never written is 0,
 * and the count and checksum of the operations. Not thread-safe.
 */
final class State {
  record Totals(long operationCount, long checksum) {}

  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
  private static final int SNAPSHOT_HEADER = 2 * Long.BYTES;
  private static final int SNAPSHOT_PAIR = 2 * Long.BYTES;

  private final Map<Long, Long> values = new HashMap<>(); // only those other than 0
  private long operationCount;
  private long checksum;

  Totals totals() {
    return new Totals(operationCount, checksum);
  }

  long get(long key) {
    return values.getOrDefault(key, 0L);
  }

  /** Consumes the payload, which is little-endian. */
  void append(ByteBuffer payload) {
    int length = payload.remaining();
    long x = seed(Kind.APPEND);
    while (payload.remaining() >= Long.BYTES) {
      x = mix(x, payload.getLong());
    }
    if (payload.hasRemaining()) {
      long last = 0;
      for (int shift = 0; payload.hasRemaining(); shift += Byte.SIZE) {
        last |= Byte.toUnsignedLong(payload.get()) << shift;
      }
      x = mix(x, last);
    }
    count(mix(x, length));
  }

  /** Returns the value before, which equals the expected one if it was replaced. */
  long compareAndSet(long key, long expected, long desired) {
    long before = get(key);
    long after = before == expected ? desired : before;
    if (after == 0) {
      values.remove(key);
    } else if (after != before) {
      values.put(key, after);
    }
    long x = mix(mix(mix(mix(seed(Kind.COMPARE_AND_SET), key), expected), desired), after);
    count(mix(x, 4 * Long.BYTES));
    return before;
  }

  /** A row of 64-bit words: count, checksum, then keys and values. */
  byte[] snapshot() {
    ByteBuffer out = ByteBuffer.allocate(SNAPSHOT_HEADER + SNAPSHOT_PAIR * values.size())
        .order(ByteOrder.LITTLE_ENDIAN).putLong(operationCount).putLong(checksum);
    values.forEach((key, value) -> out.putLong(key).putLong(value));
    return out.array();
  }

  void restore(byte[] snapshot) throws IOException {
    if (snapshot.length < SNAPSHOT_HEADER || snapshot.length % SNAPSHOT_PAIR != 0) {
      throw new IOException("a snapshot of " + snapshot.length + " bytes is not one of ours");
    }
    ByteBuffer in = ByteBuffer.wrap(snapshot).order(ByteOrder.LITTLE_ENDIAN);
    operationCount = in.getLong();
    checksum = in.getLong();
    values.clear();
    while (in.hasRemaining()) {
      values.put(in.getLong(), in.getLong());
    }
  }

  private void count(long hash) {
    operationCount++;
    checksum += hash;
  }

  // The hash of SPEC.md, section 5.

  private static long seed(Kind kind) {
    return 0xcbf29ce484222325L ^ kind.code();
  }

  private static long mix(long x, long word) {
    long product = (x ^ word) * MULTIPLIER;
    return product ^ (product >>> 32);
  }
}
