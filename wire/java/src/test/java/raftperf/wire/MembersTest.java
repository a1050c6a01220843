// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MembersTest {
  private static Set<Long> ids(Vector v, String field) {
    return Arrays.stream(v.fields().get(field).split(" ")).filter(word -> !word.equals("-"))
        .map(Long::valueOf).collect(Collectors.toSet());
  }

  @Test
  void listsAndChangesAreThoseOfTheVectors() throws IOException {
    for (Vector v : Vector.read("members.txt")) {
      Replies replies = new Replies();
      replies.members(7, new Members(
          ids(v, "voters"), ids(v, "outgoing"), ids(v, "learners"), v.is("uncommitted", "1")));
      assertArrayEquals(v.bytes("reply"), VectorsTest.sent(replies), v::toString);
      Request request = Request.parse(Vector.little(v.bytes("request")), false);
      assertEquals(ids(v, "voters_after"),
          Change.read(request.body(), 5).votersAfter(ids(v, "voters")), v::toString);
      assertThrows(IllegalArgumentException.class, () -> Change.read(request.body(), 0));
    }
  }
}
