// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import raftperf.wire.ApplyDelay;

/**
 * The status document over HTTP (docs/ADDING_A_SYSTEM.md, B.4). Threads of its own, so that a
 * cluster that is stuck still says so.
 */
final class StatusServer implements AutoCloseable {
  private static final int OK = 200;
  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int UNAVAILABLE = 503;
  /** One for a write that waits, the others for those who only look. */
  private static final int THREADS = 3;

  private static final String CANNOT_MOVE =
      "Aeron Cluster cannot move its leader; start it with --set appointed_leader=N to choose one";

  private static final Pattern PAGE = Pattern.compile("stream=(\\d{1,19})&from=(\\d{1,19})");

  private final HttpServer server;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, StatusServer::daemon);
  private final ConsensusModule.Context consensus;
  private final StatusBoard board;
  private final CommitCheck check;
  private final ApplyDelay delay;
  private final String runToken;

  StatusServer(
      Options options,
      ConsensusModule.Context consensus,
      StatusBoard board,
      CommitCheck check,
      ApplyDelay delay)
      throws IOException {
    this.consensus = consensus;
    this.board = board;
    this.check = check;
    this.delay = delay;
    runToken = options.text("run-token");
    final String address = options.endpoints("status").get(0);
    final int colon = address.lastIndexOf(':');
    final int port = Integer.parseInt(address.substring(colon + 1));
    try {
      server = HttpServer.create(new InetSocketAddress(address.substring(0, colon), port), 0);
    } catch (IOException e) {
      throw new IOException("--status " + address + ": " + e.getMessage(), e);
    }
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  private static Thread daemon(Runnable task) {
    final Thread thread = new Thread(task, "status");
    thread.setDaemon(true);
    return thread;
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      final byte[] body = exchange.getRequestBody().readAllBytes();
      switch (exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath()) {
        case "GET /raftperf/status" -> send(exchange, OK, document());
        case "GET /raftperf/applied-writes" -> listAppliedWrites(exchange);
        case "POST /raftperf/write" -> write(exchange);
        case "POST /raftperf/delay-apply" -> delayApply(exchange, body);
        case "POST /raftperf/transfer-leader" ->
            refuse(exchange, NOT_IMPLEMENTED, CANNOT_MOVE);
        default -> refuse(exchange, NOT_FOUND, "no such route");
      }
    }
  }

  private void listAppliedWrites(HttpExchange exchange) throws IOException {
    final Matcher query = PAGE.matcher(String.valueOf(exchange.getRequestURI().getQuery()));
    if (!query.matches()) {
      refuse(exchange, BAD_REQUEST, "expected ?stream=NUMBER&from=NUMBER");
      return;
    }
    final long stream = Long.parseUnsignedLong(query.group(1));
    final long from = Long.parseUnsignedLong(query.group(2));
    final byte[] page = board.replica().appliedWrites(stream, from);
    exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
    exchange.sendResponseHeaders(OK, page.length);
    exchange.getResponseBody().write(page);
  }

  /** As delay_apply in wire/SPEC.md, section 11, with both numbers in decimal. */
  private void delayApply(HttpExchange exchange, byte[] body) throws IOException {
    final long nanoseconds;
    try {
      nanoseconds = Long.parseUnsignedLong(new String(body, StandardCharsets.UTF_8).strip());
    } catch (NumberFormatException e) {
      refuse(exchange, BAD_REQUEST, "expected the nanoseconds as a decimal number");
      return;
    }
    send(exchange, OK, Long.toString(delay.set(nanoseconds)));
  }

  private void write(HttpExchange exchange) throws IOException {
    if (!leads()) {
      refuse(exchange, UNAVAILABLE, "this node does not lead");
      return;
    }
    try {
      check.commit();
      send(exchange, OK, "{}");
    } catch (Exception e) {
      refuse(exchange, UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  private boolean isElecting() {
    return consensus.electionStateCounter().get() != ElectionState.CLOSED.code();
  }

  private boolean leads() {
    return !isElecting() && role() == Cluster.Role.LEADER;
  }

  private Cluster.Role role() {
    return Cluster.Role.get(consensus.clusterNodeRoleCounter());
  }

  private String document() {
    final StatusBoard.Entry entry = board.read();
    final boolean electing = isElecting();
    final Cluster.Role told = role();
    final Cluster.Role role =
        electing && told == Cluster.Role.LEADER ? Cluster.Role.CANDIDATE : told;
    return String.format(
        "{\"node\":%d,\"role\":\"%s\",\"leader\":%s,\"term\":\"%d\",\"commit_index\":\"%d\","
            + "\"applied_index\":\"%d\",\"operation_count\":\"%d\",\"checksum\":\"%s\","
            + "\"run_token\":\"%s\",\"applied_writes\":true}",
        consensus.clusterMemberId(),
        role.name().toLowerCase(java.util.Locale.ROOT),
        electing || entry.leader() < 0 ? "null" : Integer.toString(entry.leader()),
        Math.max(0, consensus.leadershipTermIdCounter().get()),
        Math.max(0, consensus.commitPositionCounter().get()),
        entry.appliedPosition(),
        entry.operationCount(),
        Long.toUnsignedString(entry.checksum()),
        runToken);
  }

  private static void refuse(HttpExchange exchange, int status, String reason) throws IOException {
    final String text = reason.replace('"', '\'').replaceAll("\\s+", " ").replace("\\", "/");
    send(exchange, status, "{\"error\":\"" + text + "\"}");
  }

  private static void send(HttpExchange exchange, int status, String json) throws IOException {
    final byte[] body = json.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  /** Waits, because a request reads counters that are unmapped next. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    try {
      threads.awaitTermination(2, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
