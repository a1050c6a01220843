// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The keys and values of puts (SPEC.md, section 10). Not thread-safe, but a {@link View} is. The
 * array of a value is shared with views and readers, so nobody may change it. Aeron's service
 * compiles this file too, so it uses no class of the kit but {@link Ledger}.
 */
public final class Store {
  public static final int VALUE_MAX = 16 << 20;

  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
  private static final long BASIS = 0xcbf29ce484222325L;
  private static final int VALUE_KIND = 10;
  private static final int KEY_KIND = 11;
  private static final int ENTRY_HEADER = Long.BYTES + Integer.BYTES;
  private static final int FIRST_CAPACITY = 16;

  // A table with linear probing, so that a key costs one object and a view is two array copies.
  private long[] keys = new long[FIRST_CAPACITY];
  private long[] mixes = new long[FIRST_CAPACITY];
  private byte[][] values = new byte[FIRST_CAPACITY][]; // null in a free slot
  private int size;
  private long mixSum;
  // A restore gets the keys in the order of another table's slots. With that table's hash, they
  // would pile up in the smaller tables on the way.
  private final long salt = ThreadLocalRandom.current().nextLong();

  public record Entry(long key, byte[] value) {}

  /** Keeps the array, of 1 to {@link #VALUE_MAX} bytes. Returns what it adds to the checksum. */
  public long put(long key, byte[] value) {
    if (value.length < 1 || value.length > VALUE_MAX) {
      throw new IllegalArgumentException("a value of " + value.length + " bytes");
    }
    int slot = slotOf(key);
    if (values[slot] == null && ++size > keys.length / 4 * 3) {
      grow();
      slot = slotOf(key);
    }
    long mix = mix(key, value);
    mixSum += mix - mixes[slot];
    keys[slot] = key;
    mixes[slot] = mix;
    values[slot] = value;
    return mix;
  }

  /** As {@link #put(long, byte[])}, and enters the write in the ledger if it has an identity. */
  public long put(long key, byte[] value, Ledger ledger) {
    long mix = put(key, value);
    if (value.length >= Ledger.IDENTITY_SIZE) {
      ByteBuffer words = little(value);
      ledger.record(words.getLong(0), words.getLong(Long.BYTES), mix);
    }
    return mix;
  }

  /** Returns null if the key was never written. */
  public byte[] get(long key) {
    return values[slotOf(key)];
  }

  /** The number of keys. */
  public int size() {
    return size;
  }

  /** The sum of {@link #mix} over the stored keys and values. */
  public long mixSum() {
    return mixSum;
  }

  /** The present content. It copies the table, but no value. */
  public View view() {
    return new View(keys.clone(), values.clone(), size, mixSum);
  }

  /**
   * Reads what {@link View#writeTo} wrote and no more, and computes each mix from the bytes read.
   * The stream should be buffered. Putting a view's entries into a new store has the same effect.
   */
  public static Store restore(InputStream in) throws IOException {
    Store store = new Store();
    byte[] header = new byte[ENTRY_HEADER];
    long count = little(read(in, new byte[Long.BYTES])).getLong();
    for (long i = 0; i < count; i++) {
      ByteBuffer fields = little(read(in, header));
      long key = fields.getLong();
      int length = fields.getInt();
      require(length >= 1 && length <= VALUE_MAX);
      store.put(key, read(in, new byte[length]));
    }
    require(store.size == count);
    return store;
  }

  /** The {@code mix(put)} of SPEC.md, section 5. */
  public static long mix(long key, byte[] value) {
    ByteBuffer words = little(value);
    int head = Math.min(value.length, Ledger.IDENTITY_SIZE);
    long ofValue = absorb(BASIS ^ VALUE_KIND, words, value.length);
    long ofKey = absorb(round(BASIS ^ KEY_KIND, key), words, head);
    return round(ofValue, value.length) + round(ofKey, Long.BYTES + head);
  }

  /** The {@code h} of SPEC.md, section 5, of what remains of a little-endian buffer. */
  static long hash(int kind, ByteBuffer bytes) {
    return round(absorb(BASIS ^ kind, bytes, bytes.remaining()), bytes.remaining());
  }

  /** The {@code h} of four u64. */
  static long hash(int kind, long first, long second, long third, long fourth) {
    long x = round(round(round(round(BASIS ^ kind, first), second), third), fourth);
    return round(x, 4 * Long.BYTES);
  }

  private static long round(long state, long word) {
    long product = (state ^ word) * MULTIPLIER;
    return product ^ (product >>> 32);
  }

  private static long absorb(long state, ByteBuffer bytes, int length) {
    long x = state;
    int at = bytes.position();
    int end = at + length;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      x = round(x, bytes.getLong(at));
    }
    long last = 0;
    for (int i = end - 1; i >= at; i--) {
      last = last << Byte.SIZE | Byte.toUnsignedLong(bytes.get(i));
    }
    return at < end ? round(x, last) : x;
  }

  /** The key's slot, or the free one that it would take. */
  private int slotOf(long key) {
    int mask = keys.length - 1;
    int slot = (int) round(round(salt, key), 0) & mask;
    while (values[slot] != null && keys[slot] != key) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void grow() {
    long[] oldKeys = keys;
    long[] oldMixes = mixes;
    byte[][] oldValues = values;
    keys = new long[2 * oldKeys.length];
    mixes = new long[keys.length];
    values = new byte[keys.length][];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldValues[i] != null) {
        int slot = slotOf(oldKeys[i]);
        keys[slot] = oldKeys[i];
        mixes[slot] = oldMixes[i];
        values[slot] = oldValues[i];
      }
    }
  }

  private static byte[] read(InputStream in, byte[] into) throws IOException {
    require(in.readNBytes(into, 0, into.length) == into.length);
    return into;
  }

  private static void require(boolean isValid) throws IOException {
    if (!isValid) {
      throw new IOException("the snapshot's keys and values are damaged");
    }
  }

  private static ByteBuffer little(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** A store as it was at one time, in no particular order. Any thread may read it. */
  public static final class View implements Iterable<Entry> {
    private final long[] keys;
    private final byte[][] values;
    private final int size;
    private final long mixSum;

    private View(long[] keys, byte[][] values, int size, long mixSum) {
      this.keys = keys;
      this.values = values;
      this.size = size;
      this.mixSum = mixSum;
    }

    public int size() {
      return size;
    }

    /** A snapshot holds the checksum minus this; a restore adds that of the restored store. */
    public long mixSum() {
      return mixSum;
    }

    /**
     * Writes the number of keys as a u64, and for each the key u64, the length u32 and the value.
     * The stream should be buffered.
     */
    public void writeTo(OutputStream out) throws IOException {
      ByteBuffer header = little(new byte[ENTRY_HEADER]);
      out.write(header.putLong(size).array(), 0, Long.BYTES);
      for (Entry entry : this) {
        out.write(header.clear().putLong(entry.key).putInt(entry.value.length).array());
        out.write(entry.value);
      }
    }

    @Override
    public Iterator<Entry> iterator() {
      return new Iterator<>() {
        private int slot = -1;
        private int left = size;

        @Override
        public boolean hasNext() {
          return left > 0;
        }

        @Override
        public Entry next() {
          if (left == 0) {
            throw new NoSuchElementException();
          }
          left--;
          do {
            slot++;
          } while (values[slot] == null);
          return new Entry(keys[slot], values[slot]);
        }
      };
    }
  }
}
