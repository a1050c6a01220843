// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.agrona.CloseHelper;
import raftperf.aeron.client.MediaDirectory;
import raftperf.wire.ApplyDelay;

/** One member of the cluster, all of its parts in this process. Closed in the reverse order. */
final class Node implements AutoCloseable {
  /** Followers elect at once when the log ends, which the media driver's next heartbeat tells. */
  private static final long END_OF_LOG_MS = 300;

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /** {@code onFailure} is called, on a thread of Aeron's, when a part ends on its own account. */
  Node(Options options, Runnable onFailure) throws IOException {
    try {
      launch(options, onFailure);
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void launch(Options options, Runnable onFailure) throws IOException {
    options.require("read-mode", "log");
    final ApplyDelay delay = new ApplyDelay(Duration.ofNanos(options.duration("apply-time")));
    Contexts.toleratePauses(options);
    final Path directory = options.directory("dir");
    parts.push(NodeDirectory.open(directory));
    final Path media = mediaDirectory(options, directory);
    final Contexts contexts = new Contexts(options, directory, media, Node::report);
    final ConsensusModule.Context consensus = contexts.consensus().terminationHook(onFailure);
    final ClusteredMediaDriver driver =
        ClusteredMediaDriver.launch(
            contexts.driver().terminationHook(onFailure), contexts.archive(), consensus);
    parts.push(driver);
    parts.push(
        () -> {
          driver.consensusModule().close();
          Thread.sleep(END_OF_LOG_MS);
        });
    final StatusBoard board = new StatusBoard();
    final EchoService service = new EchoService(board, delay);
    parts.push(
        ClusteredServiceContainer.launch(contexts.service(service).terminationHook(onFailure)));
    parts.push(new LogKeeper(options, consensus, contexts.archiveClient(), board));
    parts.push(new SnapshotTrigger(options.number("snapshot-threshold"), consensus, board));
    final CommitCheck check = new CommitCheck(options, media.toString());
    parts.push(check);
    parts.push(new StatusServer(options, consensus, board, check, delay));
  }

  /**
   * The media driver's buffers are always in memory, whatever the durability class: with the data
   * where that is on tmpfs, and is removed with it. A file system of the data's own stands for a
   * disk, which a test may fill.
   */
  private Path mediaDirectory(Options options, Path directory) throws IOException {
    final boolean isMountPoint =
        !Files.getAttribute(directory, "unix:dev")
            .equals(Files.getAttribute(directory.resolve(".."), "unix:dev"));
    if (!isMountPoint && DirectoryStore.of(directory).type().equals("tmpfs")) {
      return directory.resolve("media");
    }
    final MediaDirectory media =
        MediaDirectory.create(
            "raftperf-aeron-node" + options.number("node"), options.unsigned("run-token"));
    parts.push(media);
    return media.path();
  }

  /** One line for each error; Aeron keeps the traces in its error log. */
  private static void report(Throwable error) {
    System.err.println(error.getClass().getSimpleName() + ": " + error.getMessage());
  }

  @Override
  public void close() {
    while (!parts.isEmpty()) {
      CloseHelper.close(Node::report, parts.pop());
    }
  }
}
