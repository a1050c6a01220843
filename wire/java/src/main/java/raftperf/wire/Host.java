// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

/** The clients of a process and their requests. Its monitor also guards the state of each group. */
final class Host {
  /** Of entries in flight. Their number alone would let large payloads exhaust the heap. */
  static final long PENDING_BYTES_MAX = 64 << 20;
  private static final int VERSION = 5;

  private record Pending(Connection from, Kind kind, long id, int bytes) {}

  private final Options options;
  private final Groups groups;
  private volatile Raft raft; // of group 0
  private volatile boolean isStopping;

  // GUARDED_BY this
  private final Map<Long, Pending> pending = new HashMap<>();
  private final Set<Connection> connections = new HashSet<>();
  private final List<Connection> unflushed = new ArrayList<>();
  private long pendingBytes;
  private long lastTicket = ThreadLocalRandom.current().nextLong();

  Host(Options options) {
    this.options = options;
    groups = new Groups(this, options);
  }

  Groups groups() {
    return groups;
  }

  synchronized void flush() {
    unflushed.forEach(Connection::flush);
    unflushed.clear();
  }

  synchronized void refuseAsBusy(long ticket) {
    Pending request = take(ticket);
    if (request != null) {
      finish(request, replies -> replies.empty(request.kind, request.id, Outcome.BUSY));
      flush();
    }
  }

  synchronized void abandon(long ticket, Object reason) {
    Pending request = take(ticket);
    if (request != null && request.from.close()) {
      Events.log("abandoned", "connection", request.from, "reason", reason);
    }
  }

  /** Answers the listener's clients on other threads, until it is closed. */
  void serve(ServerSocket listener, Raft library) {
    raft = library;
    groups.begin(library);
    Threads.start("wire-accept", () -> {
      while (!listener.isClosed()) {
        try {
          Connection connection = new Connection(listener.accept(), this);
          synchronized (this) {
            connections.add(connection);
          }
          connection.start();
        } catch (IOException e) { // out of descriptors until somebody closes one
          Thread.sleep(10);
        }
      }
    });
  }

  /** Refuses new requests and answers those in flight, for at most the timeout. */
  synchronized void drain(Duration timeout) throws InterruptedException {
    isStopping = true;
    await(pending::isEmpty, timeout);
    if (!pending.isEmpty()) {
      Events.log("drain_timeout", "unanswered", pending.size());
    }
    flush();
  }

  synchronized void closeConnections() throws InterruptedException {
    connections.forEach(Connection::close);
    await(connections::isEmpty, Duration.ofMillis(2 * Connection.LINGER_MS));
  }

  synchronized void forget(Connection connection) {
    connections.remove(connection);
    notifyAll();
  }

  /** Answers or takes up what one read from a socket brought. */
  void handle(Connection from, List<Request> requests) {
    boolean isLeader = raft.isLeader() && groups.mayLead() && !isStopping;
    Raft.Status status = isLeader ? Raft.Status.UNAVAILABLE : raft.status();
    int hint = hint(status);
    // A leader that is not ready serves no reads: its commit index may still be behind.
    boolean servesReads = isLeader || (raft.hasFollowerReads() && !isStopping
        && status.role() == Raft.Role.FOLLOWER && hint != Raft.NO_NODE && groups.hasActive());
    Map<Server, List<byte[]>> entries = new HashMap<>();
    for (Request request : requests) {
      if (request.kind() == Kind.HELLO) {
        if (!greet(from, request)) {
          return;
        }
      } else if (request.kind() == Kind.STATUS) {
        reportStatus(from, request.id());
      } else if (request.kind() == Kind.APPLIED_WRITES || request.kind() == Kind.GROUP_WRITES) {
        reportAppliedWrites(from, request);
      } else if (request.kind().controlsGroups()) {
        groups.answer(from, request);
      } else if (request.kind() == Kind.MEMBERS || request.kind() == Kind.CHANGE_MEMBERS) {
        MemberRequests.answer(from, request, raft, options, hint);
      } else if (request.kind() == Kind.DELAY_APPLY) {
        long delayed = groups.server(0).delay().set(request.body().getLong(0));
        from.reply(replies -> replies.value(request.kind(), request.id(), Outcome.OK, delayed));
      } else if (!(request.kind().isRead() ? servesReads : isLeader)) {
        from.reply(replies -> replies.notLeader(request.kind(), request.id(), hint));
      } else if (request.kind() == Kind.TRANSFER_LEADER) {
        transfer(from, request);
      } else if (request.body().limit() > bodyMax()) {
        String text = "the library's settings allow a body of at most " + bodyMax() + " bytes";
        from.reply(replies -> replies.error(request.kind(), request.id(), text));
      } else {
        admit(from, request, entries);
      }
    }
    from.flush();
    entries.forEach((group, batch) -> group.raft().propose(batch));
  }

  private boolean greet(Connection from, Request hello) {
    int lowest = Short.toUnsignedInt(hello.body().getShort(8));
    int version = Math.min(Short.toUnsignedInt(hello.body().getShort(10)), VERSION);
    if (version < Math.max(lowest, 1)) {
      String text = "no common version: this server speaks versions 1 to " + VERSION;
      from.reply(replies -> replies.error(Kind.HELLO, hello.id(), text));
      from.close();
      return false;
    }
    from.reply(replies ->
        replies.hello(hello.id(), version, options.node(), options.runToken(), bodyMax()));
    return true;
  }

  private int bodyMax() {
    return Math.min(Request.BODY_MAX, raft.entrySizeMax() - Request.HEADER_SIZE);
  }

  /** The indexes and totals are sums over the active groups. */
  private void reportStatus(Connection from, long id) {
    List<Server> active = groups.active();
    List<Raft.Status> earlier = active.stream().map(group -> group.raft().status()).toList();
    Raft.Status first = earlier.get(0);
    boolean isGathering = first.role() == Raft.Role.LEADER && !groups.mayLead();
    synchronized (this) {
      long committed = 0;
      long applied = 0;
      State.Totals sum = new State.Totals(0, 0);
      for (int i = 0; i < active.size(); i++) {
        long ofTotals = Math.max(earlier.get(i).appliedIndex(), active.get(i).appliedIndex());
        committed += Math.max(earlier.get(i).commitIndex(), ofTotals);
        applied += ofTotals;
        sum = sum.plus(active.get(i).state().totals());
      }
      Raft.Status status = new Raft.Status(isGathering ? Raft.Role.CANDIDATE : first.role(),
          isGathering ? Raft.NO_NODE : first.leader(), first.term(), committed, applied);
      State.Totals totals = sum;
      from.reply(replies -> replies.status(id, options.node(), status, totals, options.runToken()));
    }
  }

  private synchronized void reportAppliedWrites(Connection from, Request request) {
    List<Server> active = groups.active();
    long group = request.kind() == Kind.GROUP_WRITES ? request.body().getLong(2 * Long.BYTES) : 0;
    if (group < 0 || group >= active.size()) {
      String text = "group " + Long.toUnsignedString(group) + " is not active here";
      from.reply(replies -> replies.error(request.kind(), request.id(), text));
      return;
    }
    byte[] page = active.get((int) group).state().appliedWrites(request.body());
    from.reply(replies -> replies.bytes(request.kind(), request.id(), page));
  }

  private void transfer(Connection from, Request request) {
    int to = request.body().getInt(0);
    int count = options.nodes().size();
    if (to < 0 || to >= count) {
      String text = "node " + to + " is not one of 0 to " + (count - 1);
      from.reply(replies -> replies.error(request.kind(), request.id(), text));
      return;
    }
    if (to != options.node()) {
      raft.transferLeader(to);
    }
    from.reply(replies -> replies.empty(request.kind(), request.id(), Outcome.OK));
  }

  private synchronized void admit(
      Connection from, Request request, Map<Server, List<byte[]>> entries) {
    int bytes = Request.HEADER_SIZE + request.body().limit();
    if (pending.size() >= options.pendingMax() || pendingBytes + bytes > PENDING_BYTES_MAX) {
      from.reply(replies -> replies.empty(request.kind(), request.id(), Outcome.BUSY));
      return;
    }
    pending.put(++lastTicket, new Pending(from, request.kind(), request.id(), bytes));
    pendingBytes += bytes;
    from.begin();
    Server group = groups.route(request, lastTicket);
    if (request.kind().isRead()) {
      group.queue(new Server.Read(lastTicket, request.body().getLong(0)));
    } else {
      entries.computeIfAbsent(group, first -> new ArrayList<>()).add(request.toEntry(lastTicket));
    }
  }

  int hint() {
    return hint(raft.status());
  }

  /** Sends nobody back here: a leader that refuses is about to lead no longer. */
  private int hint(Raft.Status status) {
    int leader = status.leader();
    return leader == options.node() ? Raft.NO_NODE : leader;
  }

  synchronized void refuse(long ticket, int hint) {
    Pending request = take(ticket);
    if (request != null) {
      finish(request, replies -> replies.notLeader(request.kind, request.id, hint));
      flush();
    }
  }

  // REQUIRES, for all that follows: this object's monitor.

  void answer(long ticket, Outcome outcome, long value) {
    Pending request = take(ticket);
    if (request != null) {
      finish(request, replies -> replies.value(request.kind, request.id, outcome, value));
    }
  }

  void answer(Server.Read read, State state) {
    Pending request = take(read.ticket());
    finish(request, request.kind == Kind.GET
        ? replies -> replies.value(request.kind, request.id, Outcome.OK, state.get(read.key()))
        : replies -> replies.storedValue(request.id, state.getValue(read.key())));
  }

  private void finish(Pending request, Consumer<Replies> encode) {
    if (request.from.finish(encode)) {
      unflushed.add(request.from);
    }
  }

  /** Returns null if another node's client, or nobody, waits for the ticket. */
  private Pending take(long ticket) {
    Pending request = pending.remove(ticket);
    if (request != null) {
      pendingBytes -= request.bytes;
      if (isStopping) {
        notifyAll();
      }
    }
    return request;
  }

  private void await(BooleanSupplier isDone, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (long left; !isDone.getAsBoolean() && (left = deadline - System.nanoTime()) > 0; ) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }
}
