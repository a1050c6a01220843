// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.client;

import io.aeron.cluster.client.ControlledEgressListener;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Enters the store's replies in the report, with the reply's tag as the check word. If the plug-in
 * wants the values of gets, they follow each other in its memory, each aligned to a word and
 * preceded by a word with its length. A reply whose value finds no room waits for the next poll.
 */
final class StoreReplies implements ControlledEgressListener {
  private final Report report;
  private final LongSupplier arrivalNs;
  private final UnsafeBuffer values;
  private final int keptMax;
  private int used;
  private boolean isFull;

  /**
   * @param valueMemory null if no value is wanted; it must have room for one
   * @param keptMax a longer value is cut to this length
   */
  StoreReplies(Report report, LongSupplier arrivalNs, ByteBuffer valueMemory, int keptMax) {
    this.report = report;
    this.arrivalNs = arrivalNs;
    this.values = valueMemory == null ? null : new UnsafeBuffer(valueMemory);
    this.keptMax = keptMax;
  }

  /** Starts a report. The plug-in has read the values of the previous one. */
  void begin() {
    used = 0;
    isFull = false;
  }

  /** Whether a reply had to be left for the next report. */
  boolean isFull() {
    return isFull;
  }

  @Override
  public Action onMessage(
      long clusterSessionId,
      long timestamp,
      DirectBuffer buffer,
      int offset,
      int length,
      Header header) {
    final int valueLength = length - StoreMessage.REPLY_HEADER;
    if (valueLength < 0) {
      report.answer(0, arrivalNs.getAsLong(), 0);
      return Action.CONTINUE;
    }
    final long arrival = arrivalNs.getAsLong();
    final long tag = StoreMessage.tag(buffer, offset);
    final boolean isWellFormed = (tag == StoreMessage.GET) == (valueLength > 0);
    if (isWellFormed && valueLength > 0 && values != null) {
      isFull = !keep(buffer, offset + StoreMessage.REPLY_HEADER, Math.min(valueLength, keptMax));
      if (isFull) {
        return Action.ABORT;
      }
    }
    report.answer(StoreMessage.id(buffer, offset), arrival, isWellFormed ? tag : 0);
    return Action.CONTINUE;
  }

  private boolean keep(DirectBuffer buffer, int offset, int length) {
    final int end = used + Long.BYTES + BitUtil.align(length, Long.BYTES);
    if (end > values.capacity()) {
      return false;
    }
    values.putLong(used, length);
    values.putBytes(used + Long.BYTES, buffer, offset, length);
    used = end;
    return true;
  }
}
