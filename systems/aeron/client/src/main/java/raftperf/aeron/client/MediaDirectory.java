// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.IoUtil;

/**
 * Where a media driver keeps its buffers in memory. The name and the owner's note inside are those
 * by which raftperf removes what a killed process left in /dev/shm (src/nodes/include/host/directories.h).
 */
public final class MediaDirectory implements AutoCloseable {
  private static final Path MEMORY = Path.of("/dev/shm");
  /** Of proc(5)'s fields, counted from the one after the name. */
  private static final int START_TIME = 19;

  private final Path directory;

  private MediaDirectory(Path directory) {
    this.directory = directory;
  }

  public static MediaDirectory create(String name, long token) throws IOException {
    final Path directory = MEMORY.resolve(String.format("%s-%016x", name, token));
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("owner"), thisOwner() + "\n");
    return new MediaDirectory(directory);
  }

  /** As `this_owner` in src/nodes/host/proc.cc: boot, container, pid and start time. */
  private static String thisOwner() throws IOException {
    return String.format(
        "%s/%s %d %s",
        Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip(),
        Files.readSymbolicLink(Path.of("/proc/self/ns/pid")),
        ProcessHandle.current().pid(),
        startTime());
  }

  /** In clock ticks since the machine started: with the pid it names a process for ever. */
  private static String startTime() throws IOException {
    final String stat = Files.readString(Path.of("/proc/self/stat"));
    // The name may hold blanks and parentheses.
    return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[START_TIME];
  }

  /** For the media driver, which empties it when it starts. */
  public Path path() {
    return directory.resolve("media");
  }

  @Override
  public void close() {
    IoUtil.delete(directory.toFile(), true);
  }
}
