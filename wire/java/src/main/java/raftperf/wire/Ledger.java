// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Which identified writes a replica has applied, and in what order (SPEC.md, section 7). Not
 * thread-safe. Aeron's service compiles this file too, so it uses no other class of the kit.
 */
public final class Ledger {
  /** The bytes of the stream's id and the write's number, with which a payload begins. */
  public static final int IDENTITY_SIZE = 2 * Long.BYTES;

  private static final long STREAM_TAG = 0x31575052;
  private static final int WRITE_NUMBER_BITS = 62;
  private static final int STREAMS_KEPT = 4;
  private static final int RUNS_PER_PAGE = 4096;
  private static final int HEADER_SIZE = 4 * Long.BYTES;
  private static final int RUN_SIZE = 2 * Long.BYTES;

  private final List<Stream> streams = new ArrayList<>(); // the newest first
  private long streamsBegun;
  private int activeGroups = 1;

  static boolean isIdentity(long id, long number) {
    return id >>> 32 == STREAM_TAG && number >>> WRITE_NUMBER_BITS == 0;
  }

  /** Later numbers are listed as SPEC.md, section 12 says. */
  void setActiveGroups(int count) {
    activeGroups = count;
  }

  /** Takes the first two words of a payload, and what the append adds to the checksum. */
  public void record(long id, long number, long mix) {
    if (!isIdentity(id, number)) {
      return;
    }
    Stream stream = find(id);
    if (stream == null) {
      if (++streamsBegun > STREAMS_KEPT) {
        streams.remove(STREAMS_KEPT - 1);
      }
      stream = new Stream(id);
      streams.add(0, stream);
    }
    long product = (stream.chain ^ mix) * 0x9E3779B97F4A7C15L;
    stream.chain = product ^ (product >>> 32);
    stream.writeCount++;
    long listed = activeGroups == 1 ? number
        : number % activeGroups * ((1L << WRITE_NUMBER_BITS) / activeGroups) + number / activeGroups;
    stream.add(listed, listed + 1);
  }

  /** The body of the reply to applied_writes. */
  public byte[] page(long id, long from) {
    Stream found = find(id);
    Stream stream = found == null ? new Stream(id) : found;
    stream.compact();
    int first = Long.compareUnsigned(from, stream.size) < 0 ? (int) from : stream.size;
    int count = Math.min(stream.size - first, RUNS_PER_PAGE);
    ByteBuffer out = allocate(HEADER_SIZE + RUN_SIZE * count).putLong(streamsBegun);
    stream.put(out, first, count);
    return out.array();
  }

  /** The ledger's part of a snapshot, which is empty until a write has had an identity. */
  public byte[] save() {
    if (streams.isEmpty()) {
      return new byte[0];
    }
    int length = Long.BYTES;
    for (Stream stream : streams) {
      stream.compact();
      length += HEADER_SIZE + RUN_SIZE * stream.size;
    }
    ByteBuffer out = allocate(length).putLong(streamsBegun);
    for (Stream stream : streams) {
      stream.put(out.putLong(stream.id), 0, stream.size);
    }
    return out.array();
  }

  /** Consumes the rest of a little-endian snapshot. */
  public static Ledger restore(ByteBuffer in) throws IOException {
    Ledger ledger = new Ledger();
    ledger.streamsBegun = in.hasRemaining() ? next(in) : 0;
    while (ledger.streams.size() < Math.min(ledger.streamsBegun, STREAMS_KEPT)) {
      Stream stream = new Stream(next(in));
      stream.chain = next(in);
      stream.writeCount = next(in);
      for (long runs = next(in); runs > 0; runs--) {
        long first = next(in);
        long end = next(in);
        require(first < end);
        stream.add(first, end);
      }
      ledger.streams.add(stream);
    }
    require(!in.hasRemaining());
    return ledger;
  }

  private Stream find(long id) {
    for (int i = 0; i < streams.size(); i++) {
      if (streams.get(i).id == id) {
        return streams.get(i);
      }
    }
    return null;
  }

  private static long next(ByteBuffer in) throws IOException {
    require(in.remaining() >= Long.BYTES);
    return in.getLong();
  }

  private static void require(boolean isValid) throws IOException {
    if (!isValid) {
      throw new IOException("the snapshot's list of applied writes is damaged");
    }
  }

  private static ByteBuffer allocate(int length) {
    return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static final class Stream {
    private final long id;
    private long chain;
    private long writeCount;
    private long[] firsts = new long[0]; // the bounds of the runs of numbers
    private long[] ends = new long[0];
    private int size;
    private int compactSize; // the size after the last compaction

    Stream(long id) {
      this.id = id;
    }

    void add(long first, long end) {
      if (size > 0 && ends[size - 1] == first) {
        ends[size - 1] = end;
        return;
      }
      if (size == ends.length) {
        compact();
        firsts = Arrays.copyOf(firsts, 2 * size + 64);
        ends = Arrays.copyOf(ends, firsts.length);
      }
      firsts[size] = first;
      ends[size++] = end;
    }

    /** Sorts both lists, and removes the values that they have in common. */
    void compact() {
      if (size == compactSize) {
        return;
      }
      Arrays.sort(firsts, 0, size);
      Arrays.sort(ends, 0, size);
      int next = 0;
      int keptFirsts = 0;
      int keptEnds = 0;
      for (int i = 0; i < size; i++) {
        while (next < size && firsts[next] < ends[i]) {
          firsts[keptFirsts++] = firsts[next++];
        }
        if (next < size && firsts[next] == ends[i]) {
          next++;
        } else {
          ends[keptEnds++] = ends[i];
        }
      }
      size = keptEnds;
      compactSize = keptEnds;
    }

    void put(ByteBuffer out, int from, int count) {
      out.putLong(chain).putLong(writeCount).putLong(size);
      for (int i = from; i < from + count; i++) {
        out.putLong(firsts[i]).putLong(ends[i]);
      }
    }
  }
}
