// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.DirectBufferVector;
import io.aeron.Publication;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import raftperf.aeron.client.StoreMessage;
import raftperf.wire.ApplyDelay;

/** The service's puts and gets, with mocks of the cluster and of one session. */
class StoreServiceTest {
  private static final Path VECTORS = Path.of("../../../wire/vectors/store.txt");
  private static final int WIRE_HEADER = 16;
  private static final long STREAM = 0x3157505200000001L;
  private static final long ID = 77;
  private static final byte[] NONE = {};

  private final ApplyDelay delay = new ApplyDelay();
  private final List<byte[]> replies = new ArrayList<>();
  private final ClientSession session =
      mock(
          ClientSession.class,
          (name, arguments) ->
              name.equals("offer") ? offer((DirectBufferVector[]) arguments[0]) : 1L);
  private StatusBoard board;
  private EchoService service;
  private long position;
  private int refusals;
  private int replyMax = Integer.MAX_VALUE;

  @BeforeEach
  void start() {
    board = new StatusBoard();
    service = new EchoService(board, delay);
    service.onStart(
        mock(
            Cluster.class,
            (name, arguments) ->
                name.equals("idleStrategy") ? NoOpIdleStrategy.INSTANCE : (Object) position),
        null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reproducesTheVectorsOfTheWireProtocol(boolean restores) throws IOException {
    final List<Map<String, String>> vectors = vectors();
    assertTrue(vectors.size() >= 12);
    for (final Map<String, String> vector : vectors) {
      final long key = Long.parseUnsignedLong(vector.get("key"));
      if (vector.containsKey("value")) {
        assertArrayEquals(reply(StoreMessage.PUT, NONE), put(key, bytes(vector.get("value"))));
      }
      if (restores) {
        restartFromASnapshot();
      }
      final byte[] frame = bytes(vector.get("reply"));
      final byte[] value = Arrays.copyOfRange(frame, WIRE_HEADER, frame.length);
      final long tag = value.length == 0 ? StoreMessage.MISSING : StoreMessage.GET;
      final String name = vector.get("name");
      assertArrayEquals(reply(tag, value), get(key), name);
      final ReplicaState state = board.replica();
      final long chain = little(state.appliedWrites(STREAM, 0)).getLong(Long.BYTES);
      assertEquals(vector.get("operation_count"), Long.toString(state.operationCount()), name);
      assertEquals(vector.get("checksum"), String.format("0x%016x", state.checksum()), name);
      assertEquals(vector.get("chain"), String.format("0x%016x", chain), name);
    }
  }

  @Test
  void getOutlastsBackPressure() {
    final byte[] value = bytes("ab*400000");
    put(1, value);
    refusals = 100_000;
    assertArrayEquals(reply(StoreMessage.GET, value), get(1));
    assertEquals(0, refusals);
  }

  @Test
  void valueThatTheEgressCannotCarryIsRefusedAloud() {
    put(1, new byte[2000]);
    replyMax = 1000;
    assertArrayEquals(reply(StoreMessage.TOO_LARGE, NONE), get(1));
  }

  @Test
  void onlyWritesAreDelayedAndEachShowsInTheStatusAtOnce() {
    delay.set(1000);
    put(1, new byte[1]);
    assertEquals(1, board.read().operationCount());
    assertEquals(position, board.read().appliedPosition());
    get(1);
    assertEquals(1, delay.delayedWrites());
  }

  @Test
  void getsCountTowardsTheNextSnapshot() {
    put(1, new byte[1]);
    get(1);
    service.doBackgroundWork(0);
    assertEquals(2, board.sinceSnapshot());
    assertEquals(1, board.read().operationCount());
  }

  private void restartFromASnapshot() throws IOException {
    final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    board.replica().save(snapshot);
    start();
    board.replica().load(new ByteArrayInputStream(snapshot.toByteArray()));
  }

  private byte[] put(long key, byte[] value) {
    return ask(StoreMessage.PUT, key, value);
  }

  private byte[] get(long key) {
    return ask(StoreMessage.GET, key, NONE);
  }

  /** Returns the only reply. */
  private byte[] ask(long tag, long key, byte[] value) {
    final int offset = 32;
    final int length = StoreMessage.REQUEST_HEADER + value.length;
    final ByteBuffer log = little(new byte[offset + length]).position(offset);
    log.putLong(tag).putLong(ID).putLong(key).put(value);
    position += log.capacity();
    service.onSessionMessage(session, 0, new UnsafeBuffer(log.array()), offset, length, null);
    assertEquals(1, replies.size());
    return replies.remove(0);
  }

  private static byte[] reply(long tag, byte[] value) {
    final byte[] reply = new byte[StoreMessage.REPLY_HEADER + value.length];
    return little(reply).putLong(tag).putLong(ID).put(value).array();
  }

  private long offer(DirectBufferVector[] parts) {
    if (refusals > 0) {
      return --refusals % 2 == 0 ? Publication.BACK_PRESSURED : Publication.ADMIN_ACTION;
    }
    final ByteArrayOutputStream reply = new ByteArrayOutputStream();
    for (final DirectBufferVector part : Arrays.copyOfRange(parts, 1, parts.length)) {
      reply.write(part.buffer().byteArray(), part.offset(), part.length());
    }
    if (reply.size() > replyMax) {
      throw new IllegalArgumentException("message exceeds maxMessageLength");
    }
    replies.add(reply.toByteArray());
    return 1;
  }

  private static <T> T mock(Class<T> type, BiFunction<String, Object[], Object> answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answer.apply(method.getName(), arguments)));
  }

  private static ByteBuffer little(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
  }

  private static List<Map<String, String>> vectors() throws IOException {
    final List<Map<String, String>> vectors = new ArrayList<>();
    for (final String line : Files.readAllLines(VECTORS)) {
      final String[] field = line.split(" +", 2);
      if (field[0].equals("name")) {
        vectors.add(new HashMap<>());
      }
      if (field.length == 2 && !line.startsWith("#")) {
        vectors.get(vectors.size() - 1).put(field[0], field[1]);
      }
    }
    return vectors;
  }

  private static byte[] bytes(String hex) {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (final String group : hex.split(" +")) {
      final String[] parts = group.split("\\*");
      final int times = parts.length == 2 ? Integer.parseInt(parts[1]) : 1;
      bytes.writeBytes(HexFormat.of().parseHex(parts[0].repeat(times)));
    }
    return bytes.toByteArray();
  }
}
