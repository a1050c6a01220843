// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What a server reads from its command line and writes to its log. */
class ProgramTest {
  private static final String LINE = "--node 1 --nodes a:1,[::1]:2 --listen b:3 --dir d "
      + "--run-token 18446744073709551615 --pending-max 5 --drain-timeout 2s";

  @Test
  void readsOptionsOfWhichTheLaterWins() {
    Options options = read(LINE + " --drain-timeout 1.5ms --apply-time 100us");
    assertEquals(Duration.ofNanos(100_000), options.applyTime());
    assertEquals(new Options.Address("[::1]", 2), options.address());
    assertEquals(-1, options.runToken());
    assertEquals(Duration.ofNanos(1_500_000), options.drainTimeout());
  }

  @Test
  void needsTheAddressesButNoKnob() {
    assertEquals(4096, read(LINE.substring(0, LINE.indexOf(" --pending-max"))).pendingMax());
    assertEquals("--listen is missing: give HOST:PORT for clients",
        assertThrows(IllegalArgumentException.class, () -> read("--node 0 --nodes a:1"))
            .getMessage());
  }

  @Test
  void namesTheMistakeAndTheFix() {
    assertEquals("--node 2: expected this node's place in --nodes, from 0", mistake("--node 2"));
    assertEquals("--listen 80: expected HOST:PORT for clients", mistake("--listen 80"));
    assertEquals("--pending-max 0: expected a whole number of at least 1",
        mistake("--pending-max 0"));
    assertEquals("--drain-timeout 2: expected a duration, such as 500ms",
        mistake("--drain-timeout 2"));
    assertEquals("--x: unknown option; there are --nodes, --node, --founders, --join-as, --listen, "
        + "--dir, --run-token, --pending-max, --drain-timeout, --apply-time", mistake("--x 1"));
    assertEquals("--dir: expected --NAME VALUE; the system's system.toml lists the options",
        mistake("--dir"));
  }

  @Test
  void writesEventsAsJson() {
    assertEquals("{\"event\":\"e\",\"unix_ms\":5,\"n\":7,\"text\":\"a\\\"\\\\\\u000a\"}",
        Events.format("e", 5, "n", 7, "text", "a\"\\\n"));
  }

  private static Options read(String line) {
    Flags flags = new Flags(line.split(" "));
    Options options = Options.read(flags);
    flags.refuseUnread();
    return options;
  }

  private static String mistake(String words) {
    return assertThrows(IllegalArgumentException.class, () -> read(LINE + " " + words))
        .getMessage();
  }
}
