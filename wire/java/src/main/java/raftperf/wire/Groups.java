// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

/** Starts the groups of a process, and places their leaders (SPEC.md, section 12). Thread-safe. */
final class Groups {
  private static final int COUNT_MAX = 1_000_000;
  private static final long GATHER_POLL_MS = 20;
  private static final int POLLS_PER_TRANSFER = 25;

  private final Host host;
  private final Options options;
  private final Map<Integer, Server> servers = new ConcurrentHashMap<>();
  private final List<Server> started = new CopyOnWriteArrayList<>(); // it only grows
  private final Executor starter = Threads.executor("wire-groups");
  private volatile int activeCount = 1;
  private volatile boolean leadsActive; // at the last poll

  // GUARDED_BY this
  private int wantedCount = 1;
  private boolean isCountGiven;

  Groups(Host host, Options options) {
    this.host = host;
    this.options = options;
  }

  Server server(int group) {
    return servers.computeIfAbsent(group, first -> new Server(host, options));
  }

  int activeCount() {
    return activeCount;
  }

  /** Those of the active groups that have started. */
  List<Server> active() {
    return started.stream().limit(activeCount).toList();
  }

  boolean hasActive() {
    return started.size() >= activeCount;
  }

  /** Whether the leader of group 0 may serve clients. */
  boolean mayLead() {
    return activeCount == 1 || leadsActive;
  }

  /** The group of a read or write. REQUIRES: {@link #hasActive}. */
  Server route(Request request, long ticket) {
    int count = activeCount;
    if (count == 1) {
      return started.get(0);
    }
    ByteBuffer body = request.body();
    long key = ticket;
    if (request.kind() != Kind.APPEND) {
      key = body.getLong(0);
    } else if (body.limit() >= Ledger.IDENTITY_SIZE
        && Ledger.isIdentity(body.getLong(0), body.getLong(Long.BYTES))) {
      key = body.getLong(Long.BYTES);
    }
    return started.get((int) Long.remainderUnsigned(key, count));
  }

  /** Must precede the start of group 0, whose ledger depends on the number of active groups. */
  synchronized void readCounts() throws IOException {
    if (Files.exists(countsFile())) {
      String[] counts = Files.readString(countsFile()).strip().split(" ");
      wantedCount = Integer.parseInt(counts[0]);
      activeCount = Integer.parseInt(counts[1]);
      isCountGiven = true;
    }
  }

  /** Takes group 0, and starts the others that ran before a restart. */
  synchronized void begin(Raft first) {
    server(0).attach(first, true);
    started.add(server(0));
    if (isCountGiven) {
      startWanted(true);
    }
  }

  void answer(Connection from, Request request) {
    Kind kind = request.kind();
    if (kind == Kind.GROUPS) {
      byte[] leaders = listLeaders();
      from.reply(replies -> replies.bytes(kind, request.id(), leaders));
      return;
    }
    try {
      if (kind == Kind.START_GROUPS) {
        want(request.body().getInt(0), request.body().getInt(Integer.BYTES));
      } else {
        starter.execute(this::spreadLeaders);
      }
      from.reply(replies -> replies.empty(kind, request.id(), Outcome.OK));
    } catch (IllegalArgumentException e) {
      from.reply(replies -> replies.error(kind, request.id(), e.getMessage()));
    }
  }

  private Path countsFile() {
    return options.dir().resolve("groups");
  }

  private byte[] listLeaders() {
    List<Server> all = List.copyOf(started);
    ByteBuffer body = ByteBuffer.allocate(Long.BYTES + all.size()).order(ByteOrder.LITTLE_ENDIAN)
        .putInt(activeCount).putInt(0);
    for (Server group : all) {
      Raft.Status status = group.raft().status();
      boolean agrees = (status.leader() == options.node()) == (status.role() == Raft.Role.LEADER);
      body.put((byte) (agrees ? status.leader() : Raft.NO_NODE));
    }
    return body.array();
  }

  private synchronized void want(int count, int active) {
    if (!(server(0).raft() instanceof Sharded)) {
      throw new IllegalArgumentException("this server has only one group");
    }
    if (count < wantedCount || count > COUNT_MAX || active < 1 || active > COUNT_MAX) {
      throw new IllegalArgumentException("the count must be from " + wantedCount + " to "
          + COUNT_MAX + ", and active from 1 to " + COUNT_MAX);
    }
    if (isCountGiven && active != activeCount) {
      throw new IllegalArgumentException("active is " + activeCount + ", and cannot change");
    }
    wantedCount = count;
    activeCount = active;
    startWanted(!isCountGiven);
    isCountGiven = true;
  }

  /** A failure ends the process, since the node would only seem to work. */
  private synchronized void startWanted(boolean isFirst) {
    if (isFirst && activeCount > 1) {
      Threads.start("wire-gather", this::gatherLeaders);
    }
    int count = wantedCount;
    starter.execute(() -> {
      try {
        String counts = count + " " + activeCount + "\n";
        Durable.write(countsFile(), counts.getBytes(StandardCharsets.US_ASCII));
        for (int group = started.size(); group < count; group++) {
          Server next = server(group);
          next.attach(((Sharded) server(0).raft()).startGroup(group, next), group < activeCount);
          started.add(next);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot start group " + started.size(), e);
      }
    });
  }

  private void spreadLeaders() {
    for (int group = activeCount; group < started.size(); group++) {
      Raft raft = started.get(group).raft();
      int to = group % options.nodes().size();
      if (to != options.node() && raft.isLeader()) {
        raft.transferLeader(to);
      }
    }
  }

  /** Keeps transferring the active groups that this node leads to the leader of group 0. */
  private void gatherLeaders() throws InterruptedException {
    long[] nextTransfer = new long[activeCount];
    for (long poll = 0; ; poll++) {
      Thread.sleep(GATHER_POLL_MS);
      List<Server> active = active();
      leadsActive = active.stream().filter(group -> group.raft().isLeader()).count() == activeCount;
      int to = active.get(0).raft().status().leader();
      for (int group = 1; group < active.size() && to != Raft.NO_NODE && to != options.node(); group++) {
        Raft raft = active.get(group).raft();
        if (raft.isLeader() && poll >= nextTransfer[group]) {
          // A transfer to a leader that has just died would block the group for an election timeout.
          if (!Handover.listens(options.nodes().get(to))) {
            break;
          }
          nextTransfer[group] = poll + POLLS_PER_TRANSFER;
          raft.transferLeader(to);
        }
      }
    }
  }
}
