// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import raftperf.wire.Ledger;
import raftperf.wire.Store;

/**
 * What the replicated service has applied: the store, how many writes, and a sum over them that is
 * equal on replicas which applied the same ones (wire/SPEC.md, section 5). For the service's
 * thread only; others read the {@link StatusBoard}, or call {@link #appliedWrites}.
 */
final class ReplicaState {
  /** An echo is the client's correlation id, followed by the payload. */
  private static final int PAYLOAD_OFFSET = Long.BYTES;

  private static final int SNAPSHOT_HEADER = 2 * Long.BYTES + Integer.BYTES;
  private static final long KIND_APPEND = 2;
  private static final long SEED = 0xCBF29CE484222325L;
  private static final long FACTOR = 0x9E3779B97F4A7C15L;

  private long operationCount;
  private long checksum;
  private Store store = new Store();
  private Ledger ledger = new Ledger(); // GUARDED_BY this

  long operationCount() {
    return operationCount;
  }

  long checksum() {
    return checksum;
  }

  /** Applies an echo, which counts as an append of the whole message. */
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

  /** Keeps the array. */
  synchronized void put(long key, byte[] value) {
    checksum += store.put(key, value, ledger);
    ++operationCount;
  }

  /** Returns null if the key was never written. */
  byte[] get(long key) {
    return store.get(key);
  }

  int keyCount() {
    return store.size();
  }

  synchronized byte[] appliedWrites(long stream, long from) {
    return ledger.page(stream, from);
  }

  /**
   * Writes the count, the checksum without the stored values (wire/SPEC.md, section 10), the ledger
   * and the store. It holds no lock while it writes.
   */
  void save(OutputStream out) throws IOException {
    final byte[] applied;
    synchronized (this) {
      applied = ledger.save();
    }
    final ByteBuffer header = little(new byte[SNAPSHOT_HEADER]);
    header.putLong(operationCount).putLong(checksum - store.mixSum()).putInt(applied.length);
    out.write(header.array());
    out.write(applied);
    store.view().writeTo(out);
  }

  synchronized void load(InputStream in) throws IOException {
    final ByteBuffer header = read(in, SNAPSHOT_HEADER);
    operationCount = header.getLong();
    checksum = header.getLong();
    ledger = Ledger.restore(read(in, header.getInt()));
    store = Store.restore(in);
    checksum += store.mixSum();
    if (in.read() >= 0) {
      throw new IOException("the snapshot goes on after its last value");
    }
  }

  private static ByteBuffer read(InputStream in, int length) throws IOException {
    final byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new IOException("the snapshot is incomplete");
    }
    return little(bytes);
  }

  private static ByteBuffer little(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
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
