// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Files that survive a power loss, as a snapshot must before the log behind it is deleted. */
public final class Durable {
  private Durable() {}

  /** After a crash the file is whole or absent; once this returns, it is whole. */
  public static void write(Path file, byte[] content) throws IOException {
    Path partial = file.resolveSibling("partial");
    Files.write(partial, content);
    sync(partial);
    Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.toAbsolutePath().getParent());
  }

  /** Syncs a file or a directory. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
