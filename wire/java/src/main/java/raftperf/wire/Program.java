// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.IOException;
import java.math.BigInteger;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.function.Function;

/** A server's main: reads the options, starts the library and serves until SIGTERM. */
public final class Program {
  private static final int BACKLOG = 1024;

  /** Starts the library, which may call the server at once. */
  public interface Starter<S> {
    Raft start(Server server, Options options, S settings) throws IOException;
  }

  private Program() {}

  /** Never returns. A mistake in the options, or a failed start, ends it with one line. */
  public static <S> void run(
      String system, String[] arguments, Function<Flags, S> readSettings, Starter<S> starter)
      throws InterruptedException {
    Threads.enableCommonPool();
    Options options;
    S settings;
    try {
      Flags flags = new Flags(arguments);
      options = Options.read(flags);
      settings = readSettings.apply(flags);
      flags.refuseUnread();
    } catch (IllegalArgumentException e) {
      fail(system, e.getMessage(), 2);
      return;
    }
    try {
      ServerSocket listener = listen(options.listen());
      Files.createDirectories(options.dir());
      Host host = new Host(options);
      host.groups().readCounts();
      Raft raft = starter.start(host.groups().server(0), options, settings);
      host.serve(listener, raft);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(listener, host, raft, options)));
    } catch (IOException | RuntimeException e) {
      fail(system, describe(e), 1);
    }
    System.out.println(Events.format("ready", System.currentTimeMillis(), "system", system,
        "node", options.node(), "client", options.listen(), "raft", options.address(),
        "pid", ProcessHandle.current().pid(),
        "run_token", new BigInteger(Long.toUnsignedString(options.runToken()))));
    Thread.currentThread().join();
  }

  private static ServerSocket listen(Options.Address address) throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      listener.bind(address.resolve(), BACKLOG);
    } catch (IOException e) {
      throw new IOException("cannot listen on " + address, e);
    }
    return listener;
  }

  private static void stop(ServerSocket listener, Host host, Raft raft, Options options) {
    try {
      listener.close();
      host.drain(options.drainTimeout());
      Handover.perform(raft, options);
      host.closeConnections();
    } catch (IOException | InterruptedException e) {
      Events.log("drain_failed", "reason", e);
    }
    Events.log("stopped");
    Runtime.getRuntime().halt(0); // the JVM's own status for SIGTERM is 143
  }

  private static String describe(Throwable error) {
    Throwable root = error;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root == error ? error.toString() : error.getMessage() + ": " + root.getMessage();
  }

  private static void fail(String system, String problem, int status) {
    System.err.println("raftperf-" + system + "-server: " + problem);
    Runtime.getRuntime().halt(status);
  }
}
