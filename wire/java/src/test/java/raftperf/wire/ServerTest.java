// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import raftperf.wire.Replies.Outcome;
import raftperf.wire.Request.Kind;

/** A client on a socket, and a library that does what the test says. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ServerTest implements Raft {
  private static final int PENDING_MAX = 100;
  private static final Options.Address ADDRESS = new Options.Address("127.0.0.1", 0);
  private static final Options OPTIONS = new Options(
      0, Collections.nCopies(3, ADDRESS), ADDRESS, Path.of(""), 42, PENDING_MAX, Duration.ZERO, 3,
      null, Duration.ZERO);

  private final Host host = new Host(OPTIONS);
  private final Server server = host.groups().server(0);
  private final BlockingQueue<byte[]> proposed = new LinkedBlockingQueue<>();
  private final BlockingQueue<CompletableFuture<Boolean>> confirming = new LinkedBlockingQueue<>();
  private final BlockingQueue<Integer> transfers = new LinkedBlockingQueue<>();
  private volatile int leader;
  private volatile boolean hasFollowerReads;
  private volatile int entrySizeMax = Integer.MAX_VALUE;
  private ServerSocket listener;
  private Socket client;

  @BeforeEach
  void connect() throws IOException {
    listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    host.serve(listener, this);
    client = greet(1);
    assertEquals(42, expect(0, Outcome.OK).getLong(8));
  }

  @AfterEach
  void disconnect() throws IOException {
    client.close();
    listener.close();
  }

  @Test
  void answersWritesWhenTheyAreApplied() throws Exception {
    send(Kind.APPEND, 1, new byte[Request.BODY_MAX]);
    send(Kind.COMPARE_AND_SET, 2, words(7, 0, 8));
    send(Kind.COMPARE_AND_SET, 3, words(7, 0, 9));
    client.shutdownOutput();
    commit(11);
    commit(12);
    commit(13);
    assertEquals(11, expect(1, Outcome.OK).getLong());
    assertEquals(8, expect(2, Outcome.OK).getLong());
    assertEquals(8, expect(3, Outcome.MISMATCH).getLong());
    expectEnd();
  }

  @Test
  void readsOnlyAfterAConfirmationThatBeganLater() throws Exception {
    send(Kind.GET, 1, words(7));
    CompletableFuture<Boolean> first = confirming.take();
    send(Kind.GET, 2, words(7));
    send(Kind.COMPARE_AND_SET, 3, words(7, 0, 8));
    commit(1);
    expect(3, Outcome.OK);
    first.complete(true);
    assertEquals(8, expect(1, Outcome.OK).getLong());
    confirming.take().complete(false);
    assertEquals(NO_NODE, expect(2, Outcome.NOT_LEADER).getInt());
  }

  @Test
  void readsBackValuesOfEverySize() throws Exception {
    Random random = new Random(1);
    for (int size : new int[] {1, 8 << 10, 100_000, Store.VALUE_MAX, 3 << 20, 64}) {
      byte[] put = new byte[Long.BYTES + size];
      random.nextBytes(put);
      byte[] key = Arrays.copyOf(put, Long.BYTES);
      send(Kind.PUT, 1, put);
      commit(size);
      assertEquals(size, expect(1, Outcome.OK).getLong());
      send(Kind.GET_VALUE, 2, key);
      CompletableFuture<Boolean> first = confirming.take();
      send(Kind.GET_VALUE, 3, key);
      send(Kind.GET_VALUE, 4, words(0));
      send(Kind.GET, 5, key);
      send(Kind.STATUS, 6, words());
      expect(6, Outcome.OK); // the three reads before it now share a confirmation
      first.complete(true);
      confirming.take().complete(true);
      assertEquals(ByteBuffer.wrap(put, Long.BYTES, size), expect(2, Outcome.OK));
      assertEquals(ByteBuffer.wrap(put, Long.BYTES, size), expect(3, Outcome.OK));
      assertEquals(0, expect(4, Outcome.OK).remaining());
      assertEquals(0, expect(5, Outcome.OK).getLong());
    }
  }

  @Test
  void aFollowerReadsOnlyIfItsLibraryCanAndItHasALeader() throws Exception {
    leader = 2;
    send(Kind.GET_VALUE, 1, words(7));
    assertEquals(2, expect(1, Outcome.NOT_LEADER).getInt());
    hasFollowerReads = true;
    send(Kind.PUT, 2, words(7, 8));
    send(Kind.GET_VALUE, 3, words(7));
    expect(2, Outcome.NOT_LEADER);
    confirming.take().complete(true);
    expect(3, Outcome.OK);
    send(Kind.GET_VALUE, 4, words(7));
    confirming.take(); // lost with the leader
    leader = NO_NODE;
    expect(4, Outcome.NOT_LEADER);
    send(Kind.GET_VALUE, 5, words(7));
    expect(5, Outcome.NOT_LEADER);
    assertEquals(0, confirming.size());
  }

  @Test
  void servesOtherRequestsWhileAWriteIsDelayed() throws Exception {
    send(Kind.APPEND, 1, words(1));
    send(Kind.PUT, 2, words(7, 8));
    server.apply(1, ByteBuffer.wrap(proposed.take()));
    send(Kind.DELAY_APPLY, 3, words(Long.MAX_VALUE));
    expect(1, Outcome.OK);
    assertEquals(0, expect(3, Outcome.OK).getLong());
    Threads.start("apply", () -> commit(2));
    do {
      send(Kind.DELAY_APPLY, 4, words(Long.MAX_VALUE));
    } while (expect(4, Outcome.OK).getLong() == 0);
    send(Kind.STATUS, 5, words());
    assertEquals(1, expect(5, Outcome.OK).getLong(32));
    Socket writer = client;
    try (Socket other = greet(4)) {
      client = other;
      expect(0, Outcome.OK);
      send(Kind.DELAY_APPLY, 6, words(0));
      assertEquals(1, expect(6, Outcome.OK).getLong());
    }
    client = writer;
    assertEquals(2, expect(2, Outcome.OK).getLong());
  }

  @Test
  void announcesAndEnforcesTheLibrarysLimit() throws Exception {
    client.close();
    entrySizeMax = Request.HEADER_SIZE + 100;
    greet(4);
    assertEquals(100, expect(0, Outcome.OK).getInt(16));
    send(Kind.PUT, 1, new byte[101]);
    send(Kind.PUT, 2, new byte[100]);
    expect(1, Outcome.ERROR);
    assertEquals(entrySizeMax, proposed.take().length);
  }

  @Test
  void listsNoMembersIfTheyAreFixed() throws Exception {
    send(Kind.MEMBERS, 1, words());
    send(Kind.CHANGE_MEMBERS, 2, words(1, 2));
    assertEquals(ByteBuffer.wrap(words(0)), expect(1, Outcome.OK));
    expect(2, Outcome.ERROR);
  }

  @Test
  void refusesWhatIsInNoLogAndLeavesTheUnknownUnanswered() throws Exception {
    for (int id = 1; id <= 3; id++) {
      send(Kind.APPEND, id, words(id));
    }
    List<byte[]> entries = List.of(proposed.take(), proposed.take(), proposed.take());
    leader = 2;
    send(Kind.APPEND, 4, words(4));
    assertEquals(2, expect(4, Outcome.NOT_LEADER).getInt());
    server.refuse(entries.get(0));
    server.refuseAsBusy(entries.get(1));
    server.abandon(entries.get(2), "deposed");
    assertEquals(2, expect(1, Outcome.NOT_LEADER).getInt());
    expect(2, Outcome.BUSY);
    expectEnd();
  }

  @Test
  void boundsTheNumberInFlight() throws Exception {
    checkLimit(PENDING_MAX, new byte[1]);
  }

  @Test
  void boundsTheBytesInFlight() throws Exception {
    checkLimit(Host.PENDING_BYTES_MAX >> 20, new byte[(1 << 20) - Request.HEADER_SIZE]);
  }

  @Test
  void continuesFromASnapshot() throws Exception {
    send(Kind.COMPARE_AND_SET, 1, words(7, 0, 8));
    commit(1);
    expect(1, Outcome.OK);
    byte[] snapshot = server.snapshot();
    send(Kind.COMPARE_AND_SET, 2, words(9, 0, 8));
    commit(2);
    expect(2, Outcome.OK);
    server.restore(5, snapshot);
    assertArrayEquals(snapshot, server.snapshot());
    send(Kind.STATUS, 3, words());
    ByteBuffer status = expect(3, Outcome.OK);
    assertEquals(List.of(5L, 1L), List.of(status.getLong(32), status.getLong(40)));
    assertThrows(IOException.class, () -> server.restore(6, new byte[snapshot.length - 1]));
  }

  @Test
  void transfersOnlyToAMember() throws Exception {
    send(Kind.TRANSFER_LEADER, 1, new byte[] {3, 0, 0, 0});
    send(Kind.TRANSFER_LEADER, 2, new byte[] {2, 0, 0, 0});
    expect(1, Outcome.ERROR);
    expect(2, Outcome.OK);
    assertEquals(List.of(2), List.copyOf(transfers));
  }

  @Test
  void closesOnlyAConnectionThatBreaksTheProtocol() throws Exception {
    Socket first = client;
    try (Socket future = greet(6)) {
      client = future;
      expect(0, Outcome.ERROR);
      expectEnd();
    }
    client = first;
    send(Kind.STATUS, 1, words());
    send(Kind.GET, 2, words());
    expect(1, Outcome.OK);
    expectEnd();
  }

  @Test
  void drainsWhatIsInFlight() throws Exception {
    send(Kind.APPEND, 1, words(1));
    byte[] entry = proposed.take();
    synchronized (server) { // the entry is applied only once the drain waits
      Threads.start("apply", () -> server.apply(1, ByteBuffer.wrap(entry)));
      host.drain(Duration.ofDays(1));
      host.closeConnections();
    }
    expect(1, Outcome.OK);
    expectEnd();
  }

  private void checkLimit(long count, byte[] payload) throws Exception {
    for (int id = 0; id <= count; id++) {
      send(Kind.APPEND, id, payload);
    }
    expect(count, Outcome.BUSY);
    commit(1);
    expect(0, Outcome.OK);
    send(Kind.APPEND, count + 1, payload);
    send(Kind.APPEND, count + 2, payload);
    expect(count + 2, Outcome.BUSY);
  }

  private Socket greet(int version) throws IOException {
    client = new Socket(listener.getInetAddress(), listener.getLocalPort());
    send(Kind.HELLO, 0, Vector.little(new byte[12]).putLong(0x4552495754464152L)
        .putShort((short) version).putShort((short) version).array());
    return client;
  }

  private static byte[] words(long... words) {
    ByteBuffer out = Vector.little(new byte[Long.BYTES * words.length]);
    out.asLongBuffer().put(words);
    return out.array();
  }

  private void send(Kind kind, long id, byte[] body) throws IOException {
    client.getOutputStream().write(new Request(kind, id, ByteBuffer.wrap(body)).toEntry(id));
  }

  private void commit(long index) throws InterruptedException {
    server.apply(index, ByteBuffer.wrap(proposed.take()));
    server.flush();
  }

  /** Returns the body of the next reply. */
  private ByteBuffer expect(long id, Outcome outcome) throws IOException {
    ByteBuffer header = Vector.little(client.getInputStream().readNBytes(Request.HEADER_SIZE));
    assertEquals(id, header.getLong(Request.ID_OFFSET));
    assertEquals(outcome, Outcome.values()[header.get(5)]);
    return Vector.little(client.getInputStream().readNBytes(header.getInt(0)));
  }

  private void expectEnd() throws IOException {
    assertEquals(-1, client.getInputStream().read());
  }

  @Override
  public Status status() {
    return new Status(isLeader() ? Role.LEADER : Role.FOLLOWER, leader, 1, 0, 0);
  }

  @Override
  public boolean isLeader() {
    return leader == 0;
  }

  @Override
  public void propose(List<byte[]> entries) {
    proposed.addAll(entries);
  }

  @Override
  public Future<Boolean> confirm() {
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    confirming.add(confirmed);
    return confirmed;
  }

  @Override
  public boolean hasFollowerReads() {
    return hasFollowerReads;
  }

  @Override
  public int entrySizeMax() {
    return entrySizeMax;
  }

  @Override
  public void transferLeader(int to) {
    transfers.add(to);
  }
}
