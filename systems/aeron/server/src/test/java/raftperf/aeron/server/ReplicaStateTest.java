// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ReplicaStateTest {
  private final ReplicaState state = new ReplicaState();

  private void apply(int... bytes) {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[bytes.length + 3]);
    for (int i = 0; i < bytes.length; ++i) {
      buffer.putByte(3 + i, (byte) bytes[i]);
    }
    state.apply(buffer, 3, bytes.length);
  }

  private byte[] snapshot() throws IOException {
    final ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.save(out);
    return out.toByteArray();
  }

  private static ReplicaState restored(byte[] snapshot) throws IOException {
    final ReplicaState restored = new ReplicaState();
    restored.load(new ByteArrayInputStream(snapshot));
    return restored;
  }

  @Test
  void valueThatASnapshotChangedShowsInTheChecksum() throws IOException {
    state.put(5, new byte[100]);
    final byte[] snapshot = snapshot();
    assertEquals(state.checksum(), restored(snapshot).checksum());
    snapshot[snapshot.length - 1] ^= 1;
    assertNotEquals(state.checksum(), restored(snapshot).checksum());
  }

  @Test
  void snapshotOfAnotherLengthIsRefused() throws IOException {
    state.put(5, new byte[100]);
    final byte[] snapshot = snapshot();
    for (int length = 0; length <= snapshot.length + 1; ++length) {
      final byte[] other = Arrays.copyOf(snapshot, length);
      if (length != snapshot.length) {
        assertThrows(IOException.class, () -> restored(other));
      }
    }
  }

  /** Worked out with a few lines of Python from wire/SPEC.md, section 5. */
  @Test
  void sumIsThatOfTheSpecification() {
    apply(0xDE, 0xAD, 0xBE, 0xEF);
    assertEquals("13486077662973900055", Long.toUnsignedString(state.checksum()));
    apply(new int[0]);
    apply(1, 2, 3, 4, 5);
    apply(java.util.stream.IntStream.range(0, 64).toArray());
    assertEquals(sum(), state.checksum());
    assertEquals(4, state.operationCount());
  }

  private static long sum() {
    long sum = 0;
    for (final String each :
        new String[] {
          "13486077662973900055",
          "3831022028898648079",
          "6770046405896880179",
          "3372506734968650008"
        }) {
      sum += Long.parseUnsignedLong(each);
    }
    return sum;
  }

  @Test
  void ledgerSkipsTheCorrelationIdAndSurvivesSnapshots() throws IOException {
    final long stream = 0x3157505200000001L;
    final UnsafeBuffer message = new UnsafeBuffer(new byte[24]);
    message.putLong(8, stream);
    message.putLong(16, 41);
    state.apply(message, 0, 24);
    final ReplicaState restored = restored(snapshot());
    final UnsafeBuffer page = new UnsafeBuffer(restored.appliedWrites(stream, 0));
    assertEquals(41, page.getLong(32));
    assertEquals(42, page.getLong(40));
  }

  @Test
  void snapshotContinuesCountAndSum() throws IOException {
    apply(1);
    final ReplicaState restored = restored(snapshot());
    assertEquals(state.operationCount(), restored.operationCount());
    assertEquals(state.checksum(), restored.checksum());
  }
}
