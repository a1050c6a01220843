// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

/**
 * The state machine and what clients see of it. Its public methods may be called from any thread.
 *
 * <p>A log entry is the request's frame with a ticket in place of its correlation id. Tickets are
 * counted from a random start, so that a node finds its own clients' entries among the committed.
 */
public final class Server {
  /** Of entries in flight. Their number alone would let large payloads exhaust the heap. */
  static final long PENDING_BYTES_MAX = 64 << 20;
  private static final int VERSION = 4;
  private static final int FILE_BUFFER_SIZE = 256 << 10;

  private record Pending(Connection from, Kind kind, long id, int bytes) {}

  private record Read(long ticket, long key) {}

  private final Options options;
  private final ApplyDelay delay;
  private final BlockingQueue<Read> reads = new LinkedBlockingQueue<>(); // not yet being confirmed
  private volatile Raft raft;
  private volatile boolean isStopping;

  // GUARDED_BY this
  private State state = new State();
  private final Map<Long, Pending> pending = new HashMap<>();
  private final Set<Connection> connections = new HashSet<>();
  private final List<Connection> unflushed = new ArrayList<>();
  private long appliedIndex;
  private long pendingBytes;
  private long lastTicket = ThreadLocalRandom.current().nextLong();

  Server(Options options) {
    this.options = options;
    delay = new ApplyDelay(options.applyTime());
  }

  /**
   * Changes the state by a committed entry that {@link Raft#propose} was given on some node, in the
   * log's order. The reply may wait for {@link #flush}, so that a batch is sent in one piece.
   * It first sleeps for the apply time, if there is one.
   */
  public void apply(long index, ByteBuffer data) {
    if (delay.nanoseconds() != 0) {
      flush();
      delay.await();
    }
    applyNow(index, data.slice().order(ByteOrder.LITTLE_ENDIAN));
  }

  private synchronized void applyNow(long index, ByteBuffer entry) {
    long ticket = entry.getLong(Request.ID_OFFSET);
    entry.position(Request.HEADER_SIZE);
    appliedIndex = index;
    int kind = entry.get(Request.KIND_OFFSET);
    if (kind == Kind.APPEND.code()) {
      state.append(entry);
      answer(ticket, Outcome.OK, index);
      return;
    }
    long key = entry.getLong();
    if (kind == Kind.PUT.code()) {
      byte[] value = new byte[entry.remaining()]; // the entry may be part of a larger buffer
      entry.get(value);
      state.put(key, value);
      answer(ticket, Outcome.OK, index);
      return;
    }
    long expected = entry.getLong();
    long desired = entry.getLong();
    long before = state.compareAndSet(key, expected, desired);
    if (before == expected) {
      answer(ticket, Outcome.OK, desired);
    } else {
      answer(ticket, Outcome.MISMATCH, before);
    }
  }

  /** Sends the replies to what has been applied. */
  public synchronized void flush() {
    unflushed.forEach(Connection::flush);
    unflushed.clear();
  }

  /** Tells the client that this node does not lead. REQUIRES: the entry is in no log. */
  public void refuse(byte[] entry) {
    refuse(ticket(entry), hint(raft.status()));
  }

  /** Tells the client that this node is overloaded. REQUIRES: the entry is in no log. */
  public synchronized void refuseAsBusy(byte[] entry) {
    Pending request = take(ticket(entry));
    if (request != null) {
      finish(request, replies -> replies.empty(request.kind, request.id, Outcome.BUSY));
      flush();
    }
  }

  /** Closes the client's connection: the entry may yet be committed, and any reply is definite. */
  public synchronized void abandon(byte[] entry, Object reason) {
    Pending request = take(ticket(entry));
    if (request != null && request.from.close()) {
      Events.log("abandoned", "connection", request.from, "reason", reason);
    }
  }

  /** The present state, without a copy of any value. {@link Durable#write} stores it. */
  public synchronized Snapshot view() {
    flush();
    Events.log("snapshot", "index", appliedIndex);
    return state.view();
  }

  /** The present state, for a library that takes a snapshot as one array, of less than 2 GiB. */
  public byte[] snapshot() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      view().writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  /**
   * Replaces the state by that of a snapshot, which includes the log up to the index. The stream
   * should be buffered. If the snapshot is damaged, the state stays as it was.
   */
  public void restore(long index, InputStream snapshot) throws IOException {
    install(index, Snapshot.read(snapshot));
  }

  /** As {@link #restore(long, InputStream)}. */
  public void restore(long index, byte[] snapshot) throws IOException {
    restore(index, new ByteArrayInputStream(snapshot));
  }

  /** As {@link #restore(long, InputStream)}. */
  public void restore(long index, Path file) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      restore(index, new BufferedInputStream(in, FILE_BUFFER_SIZE));
    }
  }

  private synchronized void install(long index, State restored) {
    flush();
    state = restored;
    appliedIndex = index;
    // Only a snapshot from a leader arrives once the library has started.
    Events.log(raft == null ? "restored" : "snapshot_installed", "index", index);
  }

  /** Answers the listener's clients on other threads, until it is closed. */
  void serve(ServerSocket listener, Raft library) {
    raft = library;
    Threads.start("wire-reads", this::confirmReads);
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
    boolean isLeader = raft.isLeader() && !isStopping;
    Raft.Status status = isLeader ? Raft.Status.UNAVAILABLE : raft.status();
    int hint = hint(status);
    // A leader that is not ready serves no reads: its commit index may still be behind.
    boolean servesReads = isLeader || (raft.hasFollowerReads() && !isStopping
        && status.role() == Raft.Role.FOLLOWER && hint != Raft.NO_NODE);
    List<byte[]> entries = new ArrayList<>(requests.size());
    for (Request request : requests) {
      if (request.kind() == Kind.HELLO) {
        if (!greet(from, request)) {
          return;
        }
      } else if (request.kind() == Kind.STATUS) {
        reportStatus(from, request.id());
      } else if (request.kind() == Kind.APPLIED_WRITES) {
        reportAppliedWrites(from, request);
      } else if (request.kind() == Kind.MEMBERS || request.kind() == Kind.CHANGE_MEMBERS) {
        MemberRequests.answer(from, request, raft, options, hint);
      } else if (request.kind() == Kind.DELAY_APPLY) {
        long delayed = delay.set(request.body().getLong(0));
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
    if (!entries.isEmpty()) {
      raft.propose(entries);
    }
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

  private void reportStatus(Connection from, long id) {
    Raft.Status earlier = raft.status();
    synchronized (this) {
      long applied = Math.max(earlier.appliedIndex(), appliedIndex); // of the totals
      Raft.Status status = new Raft.Status(earlier.role(), earlier.leader(), earlier.term(),
          Math.max(earlier.commitIndex(), applied), applied);
      from.reply(replies ->
          replies.status(id, options.node(), status, state.totals(), options.runToken()));
    }
  }

  private synchronized void reportAppliedWrites(Connection from, Request request) {
    from.reply(replies -> replies.appliedWrites(request.id(), state.appliedWrites(request.body())));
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

  private synchronized void admit(Connection from, Request request, List<byte[]> entries) {
    int bytes = Request.HEADER_SIZE + request.body().limit();
    if (pending.size() >= options.pendingMax() || pendingBytes + bytes > PENDING_BYTES_MAX) {
      from.reply(replies -> replies.empty(request.kind(), request.id(), Outcome.BUSY));
      return;
    }
    pending.put(++lastTicket, new Pending(from, request.kind(), request.id(), bytes));
    pendingBytes += bytes;
    from.begin();
    if (request.kind().isRead()) {
      reads.add(new Read(lastTicket, request.body().getLong(0)));
    } else {
      entries.add(request.toEntry(lastTicket));
    }
  }

  /** Answers reads: one question to the other nodes for all that came since the last. */
  private void confirmReads() throws InterruptedException {
    for (List<Read> batch = new ArrayList<>(); ; batch.clear()) {
      batch.add(reads.take());
      reads.drainTo(batch);
      if (Confirmation.await(raft)) {
        synchronized (this) {
          batch.forEach(this::answer);
          flush();
        }
      } else {
        int hint = hint(raft.status());
        batch.forEach(read -> refuse(read.ticket, hint));
      }
    }
  }

  /** Sends nobody back here: a leader that refuses is about to lead no longer. */
  private int hint(Raft.Status status) {
    int leader = status.leader();
    return leader == options.node() ? Raft.NO_NODE : leader;
  }

  private synchronized void refuse(long ticket, int hint) {
    Pending request = take(ticket);
    if (request != null) {
      finish(request, replies -> replies.notLeader(request.kind, request.id, hint));
      flush();
    }
  }

  private static long ticket(byte[] entry) {
    return ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN).getLong(Request.ID_OFFSET);
  }

  // REQUIRES, for all that follows: this server's monitor.

  private void answer(long ticket, Outcome outcome, long value) {
    Pending request = take(ticket);
    if (request != null) {
      finish(request, replies -> replies.value(request.kind, request.id, outcome, value));
    }
  }

  private void answer(Read read) {
    Pending request = take(read.ticket);
    finish(request, request.kind == Kind.GET
        ? replies -> replies.value(request.kind, request.id, Outcome.OK, state.get(read.key))
        : replies -> replies.storedValue(request.id, state.getValue(read.key)));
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
