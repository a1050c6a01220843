// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class OptionsTest {
  private static void refuses(String message, Executable action) {
    final String text = assertThrows(IllegalArgumentException.class, action).getMessage();
    assertTrue(text.contains(message), text);
    assertEquals(1, text.lines().count());
  }

  @Test
  void readsUnits() {
    final Options options =
        new Options("--heartbeat-timeout", "250ms", "--window", "64KiB", "--node", "2");
    assertEquals(250_000_000, options.duration("heartbeat-timeout"));
    assertEquals(65_536, options.size("window"));
    assertEquals(4 << 20, options.size("term-buffer"));
    assertEquals(2, options.number("node"));
  }

  @Test
  void lastOneCounts() {
    assertEquals(1, new Options("--node", "0", "--node", "1").number("node"));
  }

  @Test
  void mistakesAreOneLine() {
    refuses("unknown option '--nod'; allowed: --app", () -> new Options("--nod", "1"));
    refuses("--node needs a value", () -> new Options("--node"));
    refuses("--node 'x': must be a whole number", () -> new Options("--node", "x").number("node"));
    refuses(
        "must be a duration",
        () -> new Options("--election-timeout", "fast").duration("election-timeout"));
    refuses("must be a size", () -> new Options("--window", "big").size("window"));
    refuses("spin or backoff", () -> Threading.of(new Options("--idle", "yield")));
    refuses(
        "--read-mode 'lease': must be log",
        () -> new Options("--read-mode", "lease").require("read-mode", "log"));
    refuses("--dir is needed", () -> new Options().directory("dir"));
    refuses("host:port", () -> new Options("--clients", "here").endpoints("clients"));
    refuses("names the nodes 0 to 0", () -> Contexts.node(new Options("--node", "1")));
    refuses(
        "--consensus must name 2 endpoints",
        () -> Contexts.node(new Options("--clients", "a:1,b:2")));
  }
}
