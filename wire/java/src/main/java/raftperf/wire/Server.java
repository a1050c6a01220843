// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

/**
 * The state machine of one group. Its public methods may be called from any thread.
 *
 * <p>A log entry is the request's frame with a ticket in place of its correlation id. Tickets are
 * counted from a random start, so that a node finds its own clients' entries among the committed.
 */
public final class Server {
  private static final int FILE_BUFFER_SIZE = 256 << 10;

  record Read(long ticket, long key) {}

  private final Host host;
  private final ApplyDelay delay;
  private final BlockingQueue<Read> reads = new LinkedBlockingQueue<>(); // not yet being confirmed
  private volatile Raft raft; // null until the library has started the group

  // GUARDED_BY host
  private State state = new State();
  private long appliedIndex;

  Server(Host host, Options options) {
    this.host = host;
    delay = new ApplyDelay(options.applyTime());
  }

  /** The state machine of any group, for a library that restarts its groups by itself. */
  public Server ofGroup(int group) {
    return host.groups().server(group);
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
    synchronized (host) {
      applyNow(index, data.slice().order(ByteOrder.LITTLE_ENDIAN));
    }
  }

  private void applyNow(long index, ByteBuffer entry) {
    long ticket = entry.getLong(Request.ID_OFFSET);
    entry.position(Request.HEADER_SIZE);
    appliedIndex = index;
    state.setActiveGroups(host.groups().activeCount());
    int kind = entry.get(Request.KIND_OFFSET);
    if (kind == Kind.APPEND.code()) {
      state.append(entry);
      host.answer(ticket, Outcome.OK, index);
      return;
    }
    long key = entry.getLong();
    if (kind == Kind.PUT.code()) {
      byte[] value = new byte[entry.remaining()]; // the entry may be part of a larger buffer
      entry.get(value);
      state.put(key, value);
      host.answer(ticket, Outcome.OK, index);
      return;
    }
    long expected = entry.getLong();
    long desired = entry.getLong();
    long before = state.compareAndSet(key, expected, desired);
    if (before == expected) {
      host.answer(ticket, Outcome.OK, desired);
    } else {
      host.answer(ticket, Outcome.MISMATCH, before);
    }
  }

  /** Sends the replies to what has been applied. */
  public void flush() {
    host.flush();
  }

  /** Tells the client that this node does not lead. REQUIRES: the entry is in no log. */
  public void refuse(byte[] entry) {
    host.refuse(ticket(entry), host.hint());
  }

  /** Tells the client that this node is overloaded. REQUIRES: the entry is in no log. */
  public void refuseAsBusy(byte[] entry) {
    host.refuseAsBusy(ticket(entry));
  }

  /** Closes the client's connection: the entry may yet be committed, and any reply is definite. */
  public void abandon(byte[] entry, Object reason) {
    host.abandon(ticket(entry), reason);
  }

  /** The present state, without a copy of any value. {@link Durable#write} stores it. */
  public Snapshot view() {
    synchronized (host) {
      flush();
      Events.log("snapshot", "index", appliedIndex);
      return state.view();
    }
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

  private void install(long index, State restored) {
    synchronized (host) {
      flush();
      state = restored;
      appliedIndex = index;
      // Only a snapshot from a leader arrives once the library has started.
      Events.log(raft == null ? "restored" : "snapshot_installed", "index", index);
    }
  }

  void attach(Raft library, boolean isActive) {
    raft = library;
    if (isActive) {
      Threads.start("wire-reads", this::confirmReads);
    }
  }

  Raft raft() {
    return raft;
  }

  ApplyDelay delay() {
    return delay;
  }

  /** REQUIRES, as the next: the host's monitor. */
  State state() {
    return state;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  void queue(Read read) {
    reads.add(read);
  }

  /** Answers reads: one question to the other nodes for all that came since the last. */
  private void confirmReads() throws InterruptedException {
    for (List<Read> batch = new ArrayList<>(); ; batch.clear()) {
      batch.add(reads.take());
      reads.drainTo(batch);
      if (Confirmation.await(raft)) {
        synchronized (host) {
          batch.forEach(read -> host.answer(read, state));
          flush();
        }
      } else {
        int hint = host.hint();
        batch.forEach(read -> host.refuse(read.ticket, hint));
      }
    }
  }

  private static long ticket(byte[] entry) {
    return ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN).getLong(Request.ID_OFFSET);
  }
}
