// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotTest {
  private static final String BALLAST = "BALLAST\0 of any length";

  @Test
  void carriesTheBallastAndNoOtherAppend() throws IOException {
    State state = new State();
    for (String payload : new String[] {BALLAST, "BALLAST", "discarded", BALLAST}) {
      state.append(Vector.little(latin1(payload)));
    }
    String again = new String(bytes(restored(state).view()), StandardCharsets.ISO_8859_1);
    assertEquals(3, again.split(BALLAST, -1).length);
    assertEquals(3, again.split("BALLAST", -1).length);
    assertFalse(again.contains("discarded"));
  }

  @Test
  void isNotChangedByLaterWrites(@TempDir Path directory) throws IOException {
    State state = filled();
    Snapshot view = state.view();
    byte[] before = bytes(view);
    state.put(1, latin1("later"));
    state.compareAndSet(1, 5, 6);
    state.append(Vector.little(latin1(BALLAST)));
    Durable.write(directory.resolve("state"), view);
    assertArrayEquals(before, Files.readAllBytes(directory.resolve("state")));
  }

  @Test
  void aChangedValueChangesTheChecksum() throws IOException {
    State state = filled();
    byte[] snapshot = bytes(state.view());
    assertEquals(state.totals(), read(snapshot).totals());
    snapshot[snapshot.length - 1] ^= 1;
    assertNotEquals(state.totals().checksum(), read(snapshot).totals().checksum());
  }

  @Test
  void refusesEveryOtherLength() throws IOException {
    byte[] whole = bytes(filled().view());
    for (int length = 0; length <= whole.length + 1; length++) {
      byte[] other = Arrays.copyOf(whole, length);
      if (length != whole.length) {
        assertThrows(IOException.class, () -> read(other));
      }
    }
  }

  static State restored(State state) throws IOException {
    return read(bytes(state.view()));
  }

  private static State filled() {
    State state = new State();
    state.compareAndSet(1, 0, 5);
    state.append(Vector.little(latin1(BALLAST)));
    state.put(1, Vector.little(new byte[24]).putLong(0x3157505200000001L).array());
    return state;
  }

  private static State read(byte[] snapshot) throws IOException {
    return Snapshot.read(new ByteArrayInputStream(snapshot));
  }

  private static byte[] bytes(Snapshot snapshot) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    snapshot.writeTo(out);
    return out.toByteArray();
  }

  private static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
