// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import raftperf.wire.Ledger;

/**
 * What the replicated service has applied: how many messages, and a sum over them that is
 * equal on replicas which applied the same ones (wire/SPEC.md, section 5). For the service's
 * thread only; others read the {@link StatusBoard}, or call {@link #appliedWrites}.
 */
final class ReplicaState {
  /** A message is the client's correlation id, followed by the payload. */
  private static final int PAYLOAD_OFFSET = Long.BYTES;

  private static final long KIND_APPEND = 2;
  private static final long SEED = 0xCBF29CE484222325L;
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  private long operationCount;
  private long checksum;
  private Ledger ledger = new Ledger(); // GUARDED_BY this

  long operationCount() {
    return operationCount;
  }

  long checksum() {
    return checksum;
  }

  synchronized void apply(DirectBuffer buffer, int offset, int length) {
    final long hash = mix(buffer, offset, length);
    ++operationCount;
    checksum += hash;
    if (length >= PAYLOAD_OFFSET + Ledger.IDENTITY_SIZE) {
      ledger.record(
          buffer.getLong(offset + PAYLOAD_OFFSET, ByteOrder.LITTLE_ENDIAN),
          buffer.getLong(offset + PAYLOAD_OFFSET + Long.BYTES, ByteOrder.LITTLE_ENDIAN),
          hash);
    }
  }

  synchronized byte[] appliedWrites(long stream, long from) {
    return ledger.page(stream, from);
  }

  /** A snapshot has the count, the checksum and the ledger. */
  synchronized byte[] save() {
    final byte[] applied = ledger.save();
    return ByteBuffer.allocate(2 * Long.BYTES + applied.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(operationCount)
        .putLong(checksum)
        .put(applied)
        .array();
  }

  synchronized void load(byte[] snapshot) throws IOException {
    final ByteBuffer in = ByteBuffer.wrap(snapshot).order(ByteOrder.LITTLE_ENDIAN);
    operationCount = in.getLong();
    checksum = in.getLong();
    ledger = Ledger.restore(in);
  }

  private static long mix(DirectBuffer buffer, int offset, int length) {
    long x = SEED ^ KIND_APPEND;
    int at = 0;
    for (; at + Long.BYTES <= length; at += Long.BYTES) {
      x = step(x, buffer.getLong(offset + at, ByteOrder.LITTLE_ENDIAN));
    }
    if (at < length) {
      long last = 0;
      for (int i = length - 1; i >= at; --i) {
        last = (last << Byte.SIZE) | (buffer.getByte(offset + i) & 0xFF);
      }
      x = step(x, last);
    }
    return step(x, length);
  }

  private static long step(long x, long word) {
    final long mixed = (x ^ word) * FACTOR;
    return mixed ^ (mixed >>> 32);
  }
}
