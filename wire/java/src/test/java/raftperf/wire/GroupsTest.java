// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import raftperf.wire.Request.Kind;

/** A node that restarts with five groups, of which three are active, and leads them all. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GroupsTest implements Sharded {
  private static final long STREAM = 0x31575052L << 32;

  @Test
  void startsItsGroupsAgainAndRoutesByKeyOrNumber(@TempDir Path dir) throws Exception {
    Files.writeString(dir.resolve("groups"), "5 3\n");
    Options.Address address = new Options.Address("127.0.0.1", 0);
    Groups groups = new Host(new Options(
        0, List.of(address), address, dir, 0, 1, Duration.ZERO, 1, null, Duration.ZERO)).groups();
    groups.readCounts();
    assertFalse(groups.mayLead());
    groups.begin(this);
    while (!groups.mayLead() || groups.server(4).raft() == null) {
      Thread.sleep(1);
    }
    assertEquals(3, groups.active().size());
    assertSame(groups.server(2), groups.route(request(Kind.GET, 8), 0));
    assertSame(groups.server(0), groups.route(request(Kind.PUT, -1, 7), 1));
    Request append = request(Kind.APPEND, STREAM, 7);
    assertSame(groups.server(1), groups.route(append, 0));

    groups.server(1).apply(1, ByteBuffer.wrap(append.toEntry(0)));
    byte[] page = groups.server(1).state().appliedWrites(request(Kind.APPLIED_WRITES, STREAM, 0).body());
    assertEquals((1L << 62) / 3 + 2, Vector.little(page).getLong(4 * Long.BYTES));
  }

  private static Request request(Kind kind, long... words) {
    ByteBuffer body = Vector.little(new byte[Long.BYTES * words.length]);
    body.asLongBuffer().put(words);
    return new Request(kind, 0, body);
  }

  @Override
  public Raft startGroup(int group, Server server) {
    return this;
  }

  @Override
  public Status status() {
    return new Status(Role.LEADER, 0, 1, 0, 0);
  }

  @Override
  public boolean isLeader() {
    return true;
  }

  @Override
  public void propose(List<byte[]> entries) {}

  @Override
  public Future<Boolean> confirm() {
    return null;
  }

  @Override
  public void transferLeader(int to) {}
}
