// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class LedgerTest {
  @Test
  void pagesAreThoseOfTheVectorsWhereverSnapshotsAreRestored() throws IOException {
    for (Vector v : Vector.read("ledger.txt")) {
      byte[] payloads = v.bytes("payloads");
      int size = (int) v.number("payload_size");
      for (int restoreAt = 0; restoreAt <= payloads.length; restoreAt += size) {
        State state = new State();
        state.compareAndSet(0, 0, 7);
        for (int at = 0; at < payloads.length; at += size) {
          state.append(Vector.little(payloads).position(at).limit(at + size));
          state = at == restoreAt ? SnapshotTest.restored(state) : state;
        }
        assertEquals(7, state.get(0));
        assertArrayEquals(
            v.bytes("reply"), state.appliedWrites(Vector.little(v.bytes("request"))), v.toString());
      }
    }
  }
}
