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
 * library ever waits for a client. Its monitor is taken after the server's.
 */
final class Connection {
  static final long LINGER_MS = 300;
  private static final int INPUT_SIZE = 64 << 10;
  private static final int OUTPUT_MAX = 1 << 20; // unsent bytes above which a client is not read

  private final Socket socket;
  private final Server server;
  private final CountDownLatch inputEnded = new CountDownLatch(1);
  private boolean isGreeted; // the reading thread's

  // GUARDED_BY this
  private Replies output = new Replies();
  private int pending;
  private boolean isClosing; // once the output is sent

  Connection(Socket socket, Server server) {
    this.socket = socket;
    this.server = server;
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
        consume(input);
        if (!input.compact().hasRemaining()) { // a frame larger than the buffer
          input = ByteBuffer.allocate(2 * input.capacity()).order(input.order()).put(input.flip());
        }
      }
      awaitReplies(); // maybe it only stopped sending
    } catch (IOException e) {
      // The client is gone, or the sending thread has closed the socket.
    } finally {
      close();
      inputEnded.countDown();
    }
  }

  private void consume(ByteBuffer input) {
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
    server.handle(this, requests);
    if (malformed != null) {
      Events.log("malformed", "connection", this, "reason", malformed.getMessage());
      close();
    }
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
        socket.getOutputStream().write(batch.array(), 0, batch.size());
      }
      // Closing with unread input resets the connection, which loses replies that are under way.
      socket.shutdownOutput();
      inputEnded.await(LINGER_MS, TimeUnit.MILLISECONDS);
    } catch (IOException e) {
      close();
    }
    server.forget(this);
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
