// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import raftperf.aeron.client.Window;

/**
 * The program. Exit status: 0 after SIGTERM or SIGINT, 1 if it could not start or a part failed
 * (one line says why), 2 for a mistake in the options.
 */
public final class ServerMain {
  private static final int FAILED = 1;
  private static final int USAGE = 2;

  private final AtomicInteger status = new AtomicInteger();
  private final CountDownLatch failed = new CountDownLatch(1);
  private Node node;

  private ServerMain() {}

  public static void main(String[] arguments) throws InterruptedException {
    // Without it each small answer over HTTP waits 40 ms for an acknowledgement.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    new ServerMain().run(arguments);
  }

  private void run(String[] arguments) throws InterruptedException {
    // Before anything is launched: a JVM that fails half-way must still end on a signal. The
    // hook ends the process itself, since a JVM would report the signal as its status.
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "end"));
    // An Error, as from a mapped file on a full disk, ends only the thread of one of Aeron's parts.
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, error) -> {
          System.err.println("raftperf-aeron-server: " + thread.getName() + " died of " + error);
          Runtime.getRuntime().halt(FAILED);
        });
    try {
      final Options options = new Options(arguments);
      start(new Node(options, this::partFailed));
      sayReady(options);
    } catch (IllegalArgumentException e) {
      fail(USAGE, e);
    } catch (Exception e) {
      fail(FAILED, e);
    }
    failed.await();
    System.exit(FAILED);
  }

  private synchronized void start(Node started) {
    node = started;
  }

  /** In one write: errors go to the same log, and would end up in the middle of the line. */
  private static void sayReady(Options options) throws IOException {
    final StringJoiner notice = new StringJoiner(". ", ",\"notice\":\"", "\"").setEmptyValue("");
    if (options.number("appointed-leader") == options.number("node")) {
      notice.add("fail-over is off: nobody is elected in place of the appointed leader");
    }
    Window.of((int) options.size("window")).warning().ifPresent(notice::add);
    final String line =
        String.format(
            "{\"event\":\"ready\",\"system\":\"aeron\",\"node\":%d,\"client\":\"%s\","
                + "\"status\":\"%s\",\"pid\":%d,\"idle_max_ns\":%d,\"run_token\":\"%s\"%s}%n",
            options.number("node"),
            options.endpoints("clients").get(Contexts.node(options)),
            options.text("status"),
            ProcessHandle.current().pid(),
            Threading.of(options).parkMaxNs(),
            options.text("run-token"),
            notice);
    System.out.write(line.getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }

  private void partFailed() {
    status.set(FAILED);
    failed.countDown();
  }

  private void fail(int exitStatus, Exception reason) {
    System.err.println("raftperf-aeron-server: " + reason.getMessage());
    status.set(exitStatus);
    System.exit(exitStatus);
  }

  private synchronized void end() {
    if (node != null) {
      node.close();
    }
    Runtime.getRuntime().halt(status.get());
  }
}
