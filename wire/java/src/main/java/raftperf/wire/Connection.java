// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A client's socket, with a thread that reads it and one that writes it, so that no thread of the
 * library ever waits for a client. Its monitor is taken after the host's.
 */
final class Connection {
  static final long LINGER_MS = 300;
  private static final int INPUT_SIZE = 64 << 10;
  private static final int INPUT_KEPT_MAX = 2 << 20; // a larger buffer serves only one frame
  private static final int OUTPUT_MAX = 1 << 20; // unsent bytes above which a client is not read

  private final Socket socket;
  private final Host host;
  private final CountDownLatch inputEnded = new CountDownLatch(1);
  private boolean isGreeted; // the reading thread's

  // GUARDED_BY this
  private Replies output = new Replies();
  private int pending;
  private boolean isClosing; // once the output is sent

  Connection(Socket socket, Host host) {
    this.socket = socket;
    this.host = host;
  }

  void start() {
    Threads.start("wire-receive", this::receive);
    Threads.start("wire-send", this::send);
  }

  /** Adds a reply, which may wait for {@link #flush}. Returns true for the first that waits. */
  synchronized boolean reply(Consumer<Replies> encode) {
    if (isClosing) {
      return false;
    }
    boolean isFirst = output.size() == 0;
    encode.accept(output);
    return isFirst;
  }

  /** Counts a request that will end in {@link #finish} or {@link #close}. */
  synchronized void begin() {
    pending++;
  }

  /** As {@link #reply}, for a request that was counted. */
  synchronized boolean finish(Consumer<Replies> encode) {
    pending--;
    return reply(encode);
  }

  synchronized void flush() {
    if (output.size() > 0) {
      notifyAll();
    }
  }

  /** Sends the replies so far, and no others. Returns false if it was closing already. */
  synchronized boolean close() {
    boolean wasOpen = !isClosing;
    isClosing = true;
    notifyAll();
    return wasOpen;
  }

  @Override
  public String toString() {
    return socket.getInetAddress().getHostAddress() + ":" + socket.getPort();
  }

  private void receive() throws InterruptedException {
    ByteBuffer input = ByteBuffer.allocate(INPUT_SIZE).order(ByteOrder.LITTLE_ENDIAN);
    try {
      socket.setTcpNoDelay(true);
      int count;
      while ((count = socket.getInputStream().read(
          input.array(), input.position(), input.remaining())) >= 0) {
        input.position(input.position() + count).flip();
        if (!awaitRoom()) {
          input.clear();
          continue;
        }
        if (!consume(input)) {
          input.position(input.limit());
        }
        input = withRoom(input);
      }
      awaitReplies(); // maybe it only stopped sending
    } catch (IOException e) {
      // The client is gone, or the sending thread has closed the socket.
    } finally {
      close();
      inputEnded.countDown();
    }
  }

  /** Returns a buffer that begins with the unconsumed input, and has room for more. */
  private static ByteBuffer withRoom(ByteBuffer input) {
    int capacity = input.capacity();
    if (input.remaining() == capacity) { // a frame larger than the buffer
      int frameSize = Request.HEADER_SIZE + input.getInt(0);
      int larger = Math.max(frameSize, Math.min(2 * capacity, INPUT_KEPT_MAX));
      return ByteBuffer.allocate(larger).order(input.order()).put(input);
    }
    if (capacity > INPUT_KEPT_MAX && !input.hasRemaining()) {
      return ByteBuffer.allocate(INPUT_SIZE).order(input.order());
    }
    // Compacting would copy the beginning of a large frame onto itself after each read.
    return input.position() == 0 ? input.position(input.limit()).limit(capacity) : input.compact();
  }

  /** Returns false if the input is malformed. */
  private boolean consume(ByteBuffer input) {
    List<Request> requests = new ArrayList<>();
    ProtocolException malformed = null;
    try {
      for (Request request; (request = Request.parse(input, !isGreeted)) != null; ) {
        isGreeted = true;
        requests.add(request);
      }
    } catch (ProtocolException e) {
      malformed = e;
    }
    if (!requests.isEmpty()) {
      host.handle(this, requests);
    }
    if (malformed != null) {
      Events.log("malformed", "connection", this, "reason", malformed.getMessage());
      close();
    }
    return malformed == null;
  }

  /** Returns false if the connection is closing. */
  private synchronized boolean awaitRoom() throws InterruptedException {
    while (output.size() > OUTPUT_MAX && !isClosing) {
      wait();
    }
    return !isClosing;
  }

  private synchronized void awaitReplies() throws InterruptedException {
    while (pending > 0 && !isClosing) {
      wait();
    }
  }

  /** Writes what there is as one piece. While it does, the next replies gather. */
  private void send() throws InterruptedException {
    try (socket) {
      for (Replies batch = new Replies(); (batch = exchange(batch)).size() > 0; batch.clear()) {
        batch.writeTo(socket.getOutputStream());
      }
      // Closing with unread input resets the connection, which loses replies that are under way.
      socket.shutdownOutput();
      inputEnded.await(LINGER_MS, TimeUnit.MILLISECONDS);
    } catch (IOException e) {
      close();
    }
    host.forget(this);
  }

  /** Waits for replies and returns them; returns none once the connection is to be closed. */
  private synchronized Replies exchange(Replies empty) throws InterruptedException {
    while (output.size() == 0 && !isClosing) {
      wait();
    }
    Replies batch = output;
    output = empty;
    notifyAll();
    return batch;
  }
}
