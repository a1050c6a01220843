// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot through a real channel with the smallest terms. */
@Timeout(120)
class SnapshotStreamsTest {
  private static final String CHANNEL = "aeron:ipc?term-length=64k";

  private final SleepingMillisIdleStrategy idle = new SleepingMillisIdleStrategy(1);
  private MediaDriver driver;
  private Aeron aeron;
  private ExclusivePublication publication;
  private Subscription subscription;

  @BeforeEach
  void connect(@TempDir Path directory) {
    final String media = directory.resolve("media").toString();
    driver =
        MediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(media)
                .threadingMode(ThreadingMode.SHARED));
    aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(media));
    subscription = aeron.addSubscription(CHANNEL, 1);
    publication = aeron.addExclusivePublication(CHANNEL, 1);
    while (!publication.isConnected() || !subscription.isConnected()) {
      idle.idle();
    }
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(aeron, driver);
  }

  @Test
  void valuesLargerThanATermArriveDespiteBackPressure() throws Exception {
    final ReplicaState state = new ReplicaState();
    final Random random = new Random(1);
    final int[] lengths = {1, 7, 8192, 100_000, 1 << 20};
    for (final int length : lengths) {
      final byte[] value = new byte[length];
      random.nextBytes(value);
      state.put(length, value);
    }
    final SnapshotInput in = new SnapshotInput(subscription.imageAtIndex(0), idle);
    final FutureTask<Void> writer =
        new FutureTask<>(
            () -> {
              try (SnapshotOutput out = new SnapshotOutput(publication, idle)) {
                state.save(out);
              } finally {
                publication.close();
              }
              return null;
            });
    new Thread(writer).start();
    final ReplicaState restored = new ReplicaState();
    restored.load(in);
    writer.get();
    assertEquals(state.checksum(), restored.checksum());
    for (final int length : lengths) {
      assertArrayEquals(state.get(length), restored.get(length));
    }
  }

  @Test
  void writingFailsWhenNothingRecordsAnyMore() {
    subscription.close();
    final SnapshotOutput out = new SnapshotOutput(publication, idle);
    assertThrows(IOException.class, () -> out.write(new byte[1 << 20]));
  }
}
