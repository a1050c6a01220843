// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The state at one point of the log. It shares the store's values and the ballast with the state,
 * which never changes them, so any thread may write it while entries are applied.
 */
public final class Snapshot {
  private static final int HEADER_SIZE = 3 * Long.BYTES;

  private final long operationCount;
  private final long checksum;
  private final byte[] registers; // the keys and values of compare_and_set, as pairs of u64
  private final byte[] ledger;
  private final List<byte[]> ballast;
  private final Store.View store;

  Snapshot(State.Totals totals, byte[] registers, byte[] ledger, List<byte[]> ballast,
      Store.View store) {
    operationCount = totals.operationCount();
    checksum = totals.checksum();
    this.registers = registers;
    this.ledger = ledger;
    this.ballast = ballast;
    this.store = store;
  }

  /**
   * Writes what {@link Server#restore} reads. The stream should be buffered. The checksum lacks the
   * terms of the stored values, so that a restore which reads other values gets another checksum.
   */
  public void writeTo(OutputStream out) throws IOException {
    out.write(little(new byte[HEADER_SIZE]).putLong(operationCount)
        .putLong(checksum - store.mixSum()).putLong(ballast.size()).array());
    writeBlock(out, registers);
    writeBlock(out, ledger);
    for (byte[] payload : ballast) {
      writeBlock(out, payload);
    }
    store.writeTo(out);
  }

  /** Consumes the whole stream. */
  static State read(InputStream in) throws IOException {
    ByteBuffer header = little(read(in, HEADER_SIZE));
    long operationCount = header.getLong();
    long partialChecksum = header.getLong();
    ByteBuffer registers = little(readBlock(in));
    require(registers.remaining() % State.REGISTER_SIZE == 0);
    Ledger ledger = Ledger.restore(little(readBlock(in)));
    List<byte[]> ballast = new ArrayList<>();
    for (long left = header.getLong(); left != 0; left--) {
      ballast.add(readBlock(in));
    }
    Store store = Store.restore(in);
    require(in.read() < 0);
    State.Totals totals = new State.Totals(operationCount, partialChecksum + store.mixSum());
    return new State(totals, registers, ledger, ballast, store);
  }

  private static void writeBlock(OutputStream out, byte[] block) throws IOException {
    out.write(little(new byte[Integer.BYTES]).putInt(block.length).array());
    out.write(block);
  }

  private static byte[] readBlock(InputStream in) throws IOException {
    return read(in, little(read(in, Integer.BYTES)).getInt());
  }

  /** Allocates as the bytes arrive, because a damaged length may exceed the heap. */
  private static byte[] read(InputStream in, int length) throws IOException {
    require(length >= 0);
    byte[] bytes = in.readNBytes(length);
    require(bytes.length == length);
    return bytes;
  }

  private static void require(boolean isValid) throws IOException {
    if (!isValid) {
      throw new IOException("the snapshot is damaged");
    }
  }

  private static ByteBuffer little(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
