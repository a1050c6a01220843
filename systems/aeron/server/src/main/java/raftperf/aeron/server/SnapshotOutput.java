// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import java.io.IOException;
import java.io.OutputStream;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a snapshot as messages of one frame each, so that no value is too large for the channel.
 * It waits while the archive applies back pressure. {@link #close} sends the last message.
 */
final class SnapshotOutput extends OutputStream {
  private final ExclusivePublication publication;
  private final IdleStrategy idle;
  private final UnsafeBuffer piece;
  private int filled;

  SnapshotOutput(ExclusivePublication publication, IdleStrategy idle) {
    this.publication = publication;
    this.idle = idle;
    piece = new UnsafeBuffer(new byte[publication.maxPayloadLength()]);
  }

  @Override
  public void write(int oneByte) throws IOException {
    write(new byte[] {(byte) oneByte});
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int at = 0; at < length; ) {
      if (filled == piece.capacity()) {
        send();
      }
      final int count = Math.min(length - at, piece.capacity() - filled);
      piece.putBytes(filled, bytes, offset + at, count);
      filled += count;
      at += count;
    }
  }

  @Override
  public void close() throws IOException {
    if (filled > 0) {
      send();
    }
  }

  private void send() throws IOException {
    final int length = filled;
    filled = 0;
    idle.reset();
    for (long result = publication.offer(piece, 0, length);
        result < 0;
        result = publication.offer(piece, 0, length)) {
      if (result != Publication.BACK_PRESSURED && result != Publication.ADMIN_ACTION) {
        throw new IOException("the snapshot is not recorded: " + Publication.errorString(result));
      }
      idle.idle();
    }
  }
}
