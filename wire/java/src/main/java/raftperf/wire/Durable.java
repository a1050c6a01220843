// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Files that survive a power loss, as a snapshot must before the log behind it is deleted. */
public final class Durable {
  private static final int BUFFER_SIZE = 256 << 10;

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private Durable() {}

  /** After a crash the file is whole or absent; once this returns, it is whole. */
  public static void write(Path file, byte[] content) throws IOException {
    replace(file, out -> out.write(content));
  }

  /** As {@link #write(Path, byte[])}, without a copy of the state in memory. */
  public static void write(Path file, Snapshot snapshot) throws IOException {
    replace(file, snapshot::writeTo);
  }

  private static void replace(Path file, Content content) throws IOException {
    Path partial = file.resolveSibling("partial");
    // Unlike a channel's stream, this one keeps no direct buffer as large as the largest write.
    try (OutputStream out =
        new BufferedOutputStream(new FileOutputStream(partial.toFile()), BUFFER_SIZE)) {
      content.writeTo(out);
    }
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
