// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.Image;
import io.aeron.logbuffer.FragmentHandler;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;

/** Reads what {@link SnapshotOutput} wrote, one message at a time, as the archive replays it. */
final class SnapshotInput extends InputStream {
  private final Image image;
  private final IdleStrategy idle;
  private final ExpandableArrayBuffer piece = new ExpandableArrayBuffer();
  private int position;
  private int limit;
  private final FragmentHandler keep =
      (buffer, offset, length, header) -> {
        piece.putBytes(0, buffer, offset, length);
        position = 0;
        limit = length;
      };

  SnapshotInput(Image image, IdleStrategy idle) {
    this.image = image;
    this.idle = idle;
  }

  @Override
  public int read() throws IOException {
    return fill() ? Byte.toUnsignedInt(piece.getByte(position++)) : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    final int count = Math.min(length, limit - position);
    piece.getBytes(position, into, offset, count);
    position += count;
    return count;
  }

  /** Waits for unread bytes. Returns false at the end of the snapshot. */
  private boolean fill() throws IOException {
    while (position == limit && !image.isEndOfStream()) {
      final int fragments = image.poll(keep, 1);
      if (fragments == 0 && image.isClosed() && !image.isEndOfStream()) {
        throw new IOException("the snapshot ended early");
      }
      idle.idle(fragments);
    }
    return position < limit;
  }
}
