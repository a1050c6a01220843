// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

class VectorsTest {
  @Test
  void parsesRequests() throws IOException {
    for (Vector v : select("frames.txt", each -> each.is("type", "request"))) {
      ByteBuffer whole = Vector.little(v.bytes("hex"));
      boolean isFirst = v.is("kind", "hello");
      for (int length : new int[] {0, Request.HEADER_SIZE - 1, whole.capacity() - 1}) {
        assertNull(Request.parse(whole.limit(length), isFirst), v::toString);
      }
      Request request = Request.parse(whole.clear(), isFirst);
      assertEquals(new Request(v.constant("kind", Kind.class), v.number("id"), v.requestBody()),
          request, v::toString);
      assertFalse(whole.hasRemaining(), v::toString);
      assertArrayEquals(whole.array(), request.toEntry(v.number("id")), v::toString);
    }
  }

  @Test
  void encodesReplies() throws IOException {
    for (Vector v : select("frames.txt", each -> each.is("type", "reply"))) {
      assertArrayEquals(v.bytes("hex"), sent(encode(v)), v::toString);
    }
  }

  @Test
  void refusesMalformedInputAtTheRightFrame() throws IOException {
    for (Vector v : select("malformed.txt", each -> each.is("receiver", "server"))) {
      ByteBuffer input = Vector.little(v.bytes("hex"));
      long good = v.number("frames");
      for (int i = 0; i < good; i++) {
        assertNotNull(Request.parse(input, i == 0), v::toString);
      }
      assertThrows(ProtocolException.class, () -> Request.parse(input, good == 0), v::toString);
    }
  }

  @Test
  void keepsTheChecksum() throws IOException {
    for (Vector v : select("checksum.txt", each -> true)) {
      State state = new State();
      if (v.is("kind", "append")) {
        state.append(Vector.little(v.bytes("payload")));
      } else {
        long key = v.number("key");
        long after = v.number("value_after");
        long before = after == v.number("desired") ? v.number("expected") : after;
        ByteBuffer register = Vector.little(new byte[16]).putLong(key).putLong(before).flip();
        state = new State(state.totals(), register, new Ledger(), List.of(), new Store());
        assertEquals(before, state.compareAndSet(key, v.number("expected"), v.number("desired")));
        assertEquals(after, state.get(key), v::toString);
      }
      assertEquals(new State.Totals(1, v.number("mix")), state.totals(), v::toString);
    }
  }

  @Test
  void storesValuesWithAndWithoutSnapshots() throws IOException {
    List<Vector> vectors = select("store.txt", each -> true);
    for (boolean restores : new boolean[] {false, true}) {
      State state = new State();
      for (Vector v : vectors) {
        if (v.fields().containsKey("put")) {
          ByteBuffer body = Request.parse(Vector.little(v.bytes("put")), false).body();
          byte[] value = new byte[body.limit() - Long.BYTES];
          state.put(body.get(Long.BYTES, value).getLong(0), value);
        }
        state = restores ? SnapshotTest.restored(state) : state;
        Request read = Request.parse(Vector.little(v.bytes("get_value")), false);
        Replies replies = new Replies();
        replies.storedValue(read.id(), state.getValue(read.body().getLong(0)));
        assertArrayEquals(v.bytes("reply"), sent(replies), v::toString);
        assertEquals(new State.Totals(v.number("operation_count"), v.number("checksum")),
            state.totals(), v::toString);
        ByteBuffer stream = Vector.little(new byte[16]).putLong(0, 0x3157505200000001L);
        assertEquals(v.number("chain"),
            Vector.little(state.appliedWrites(stream)).getLong(Long.BYTES), v::toString);
      }
    }
  }

  @Test
  void cutsALongErrorBetweenCharacters() {
    Replies replies = new Replies();
    replies.error(Kind.GET, 1, "a" + "\u00e9".repeat(600));
    assertEquals(Request.HEADER_SIZE + 1023, replies.size());
  }

  private static List<Vector> select(String file, Predicate<Vector> wanted) throws IOException {
    List<Vector> vectors = Vector.read(file).stream().filter(wanted).toList();
    assertFalse(vectors.isEmpty());
    return vectors;
  }

  static byte[] sent(Replies replies) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    replies.writeTo(out);
    assertEquals(out.size(), replies.size());
    return out.toByteArray();
  }

  private static Replies encode(Vector v) {
    Kind kind = v.constant("kind", Kind.class);
    Outcome outcome = v.constant("status", Outcome.class);
    long id = v.number("id");
    Replies replies = new Replies();
    if (outcome == Outcome.NOT_LEADER) {
      replies.notLeader(kind, id, (int) v.number("hint"));
    } else if (outcome == Outcome.ERROR) {
      replies.error(kind, id, new String(v.bytes("text"), StandardCharsets.UTF_8));
    } else if (outcome == Outcome.BUSY || kind == Kind.TRANSFER_LEADER) {
      replies.empty(kind, id, outcome);
    } else if (kind == Kind.HELLO) {
      replies.hello(id, (int) v.number("version"), (int) v.number("node"), v.number("run_token"),
          (int) v.number("body_length_max"));
    } else if (kind == Kind.STATUS) {
      Raft.Status status = new Raft.Status(v.constant("role", Raft.Role.class),
          (int) v.number("leader"), v.number("term"), v.number("commit_index"),
          v.number("applied_index"));
      State.Totals totals = new State.Totals(v.number("operation_count"), v.number("checksum"));
      replies.status(id, (int) v.number("node"), status, totals, v.number("run_token"));
    } else {
      replies.value(kind, id, outcome, v.number(kind == Kind.APPEND ? "log_index" : "value"));
    }
    return replies;
  }
}
