// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StoreTest {
  @Test
  void mixesAndRecordsAsTheVectorsSay() throws IOException {
    Store store = new Store();
    Ledger ledger = new Ledger();
    for (Vector v : Vector.read("store.txt")) {
      if (v.fields().containsKey("put")) {
        assertEquals(
            v.number("mix"), store.put(v.number("key"), v.bytes("value"), ledger), v::toString);
      }
      assertEquals(v.number("chain"),
          Vector.little(ledger.page(0x3157505200000001L, 0)).getLong(Long.BYTES), v::toString);
    }
  }

  @Test
  void aViewKeepsWhatWasThereWhileTheStoreGoesOn() throws IOException {
    Store store = new Store();
    Map<Long, byte[]> expected = fill(store, 1);
    Store.View view = store.view();
    fill(store, 2);
    Store restored = Store.restore(new ByteArrayInputStream(bytes(view)));
    assertEquals(expected.size(), restored.size());
    expected.forEach((key, value) -> assertArrayEquals(value, restored.get(key)));
    assertNull(restored.get(1));
    long sum = expected.entrySet().stream()
        .mapToLong(each -> Store.mix(each.getKey(), each.getValue())).sum();
    assertEquals(sum, view.mixSum());
    assertEquals(sum, restored.mixSum());
  }

  @Test
  void damageIsRefusedOrShowsInTheSum() throws IOException {
    Store store = new Store();
    store.put(7, new byte[40]);
    byte[] whole = bytes(store.view());
    for (int at = 0; at < whole.length; at++) {
      byte[] cut = Arrays.copyOf(whole, at);
      assertThrows(IOException.class, () -> Store.restore(new ByteArrayInputStream(cut)));
      byte[] changed = whole.clone();
      changed[at] ^= (byte) 0x80;
      try {
        assertNotEquals(store.mixSum(), Store.restore(new ByteArrayInputStream(changed)).mixSum());
      } catch (IOException e) {
        assertEquals("the snapshot's keys and values are damaged", e.getMessage());
      }
    }
  }

  private static Map<Long, byte[]> fill(Store store, long seed) {
    Random random = new Random(seed);
    Map<Long, byte[]> written = new HashMap<>();
    for (int i = 0; i < 5000; i++) {
      long key = (long) random.nextInt(3000) << 40;
      byte[] value = new byte[1 + random.nextInt(40)];
      random.nextBytes(value);
      store.put(key, value);
      written.put(key, value);
    }
    return written;
  }

  private static byte[] bytes(Store.View view) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.writeTo(out);
    return out.toByteArray();
  }
}
