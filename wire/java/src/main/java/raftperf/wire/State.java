// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import raftperf.wire.Request.Kind;

/**
 * What the protocol's operations change: a compare-and-set map, in which a key never written is 0,
 * the store, the ballast, and the count, checksum and ledger of the operations. Not thread-safe.
 */
final class State {
  record Totals(long operationCount, long checksum) {
    Totals plus(Totals other) {
      return new Totals(operationCount + other.operationCount, checksum + other.checksum);
    }
  }

  static final int REGISTER_SIZE = 2 * Long.BYTES;
  private static final long BALLAST_TAG = 0x005453414c4c4142L;

  private final Map<Long, Long> values = new HashMap<>(); // only those other than 0
  private final Ledger ledger;
  private final List<byte[]> ballast;
  private final Store store;
  private long operationCount;
  private long checksum;

  State() {
    this(new Totals(0, 0), ByteBuffer.allocate(0), new Ledger(), new ArrayList<>(), new Store());
  }

  /** The registers are the compare-and-set map, as pairs of key and value. */
  State(Totals totals, ByteBuffer registers, Ledger ledger, List<byte[]> ballast, Store store) {
    operationCount = totals.operationCount();
    checksum = totals.checksum();
    while (registers.hasRemaining()) {
      values.put(registers.getLong(), registers.getLong());
    }
    this.ledger = ledger;
    this.ballast = ballast;
    this.store = store;
  }

  void setActiveGroups(int count) {
    ledger.setActiveGroups(count);
  }

  Totals totals() {
    return new Totals(operationCount, checksum);
  }

  /** The reply to the body of a request of kind applied_writes. */
  byte[] appliedWrites(ByteBuffer request) {
    return ledger.page(request.getLong(0), request.getLong(Long.BYTES));
  }

  long get(long key) {
    return values.getOrDefault(key, 0L);
  }

  /** Returns null if no put has written the key. Nobody may change the array. */
  byte[] getValue(long key) {
    return store.get(key);
  }

  /** Keeps the array. */
  void put(long key, byte[] value) {
    count(store.put(key, value, ledger));
  }

  /** The payload is what remains of the buffer, which is little-endian. */
  void append(ByteBuffer payload) {
    int start = payload.position();
    int length = payload.remaining();
    long hash = Store.hash(Kind.APPEND.code(), payload);
    count(hash);
    if (length >= Ledger.IDENTITY_SIZE) {
      ledger.record(payload.getLong(start), payload.getLong(start + Long.BYTES), hash);
    }
    if (length >= Long.BYTES && payload.getLong(start) == BALLAST_TAG) {
      byte[] copy = new byte[length];
      payload.get(start, copy);
      ballast.add(copy);
    }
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
    count(Store.hash(Kind.COMPARE_AND_SET.code(), key, expected, desired, after));
    return before;
  }

  Snapshot view() {
    ByteBuffer registers =
        ByteBuffer.allocate(REGISTER_SIZE * values.size()).order(ByteOrder.LITTLE_ENDIAN);
    values.forEach((key, value) -> registers.putLong(key).putLong(value));
    return new Snapshot(
        totals(), registers.array(), ledger.save(), List.copyOf(ballast), store.view());
  }

  private void count(long hash) {
    operationCount++;
    checksum += hash;
  }
}
