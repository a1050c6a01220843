// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.DirectBufferVector;
import org.agrona.concurrent.UnsafeBuffer;
import raftperf.aeron.client.StoreMessage;

/**
 * One reply of the store at a time, as the parts that Aeron gathers, so that a value is copied only
 * into the egress. The first part is the session header, which the sender supplies.
 */
final class StoreReply {
  private final UnsafeBuffer header = new UnsafeBuffer(new byte[StoreMessage.REPLY_HEADER]);
  private final UnsafeBuffer value = new UnsafeBuffer(new byte[0]);
  private final DirectBufferVector headerPart =
      new DirectBufferVector(header, 0, header.capacity());
  private final DirectBufferVector valuePart = new DirectBufferVector();
  private final DirectBufferVector[] withoutValue = {null, headerPart};
  private final DirectBufferVector[] withValue = {null, headerPart, valuePart};

  DirectBufferVector[] of(long tag, long id) {
    header.putLong(0, tag, LITTLE_ENDIAN);
    header.putLong(StoreMessage.ID_OFFSET, id, LITTLE_ENDIAN);
    return withoutValue;
  }

  /** The reply to a get that found these bytes. */
  DirectBufferVector[] ofValue(long id, byte[] bytes) {
    of(StoreMessage.GET, id);
    value.wrap(bytes);
    valuePart.reset(value, 0, bytes.length);
    return withValue;
  }
}
