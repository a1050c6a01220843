// SPDX-License-Identifier: Apache-2.0
package raftperf.aeron.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.agrona.SystemUtil;

/**
 * The command line: {@code --name value} pairs, the last one of a name counts. A mistake is an
 * {@link IllegalArgumentException} whose message is one line: option, value, what is allowed.
 */
final class Options {
  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry("node", "0"),
          Map.entry("clients", "127.0.0.1:24000"),
          Map.entry("consensus", "127.0.0.1:24010"),
          Map.entry("log", "127.0.0.1:24020"),
          Map.entry("catchup", "127.0.0.1:24030"),
          Map.entry("archive", "127.0.0.1:24040"),
          Map.entry("status", "127.0.0.1:24050"),
          Map.entry("dir", ""),
          Map.entry("run-token", "0"),
          Map.entry("sync-level", "0"),
          Map.entry("storage-error", "exit"),
          Map.entry("threading", "shared"),
          Map.entry("idle", "backoff"),
          Map.entry("idle-max", "0s"),
          Map.entry("heartbeat-timeout", "1s"),
          Map.entry("heartbeat-interval", "100ms"),
          Map.entry("election-timeout", "500ms"),
          Map.entry("session-timeout", "10s"),
          Map.entry("max-pause", "0s"),
          Map.entry("appointed-leader", "-1"),
          Map.entry("read-mode", "log"),
          Map.entry("apply-time", "0s"),
          Map.entry("term-buffer", "4MiB"),
          Map.entry("window", "128KiB"),
          Map.entry("mtu", "1408"),
          Map.entry("snapshot-threshold", "100000"),
          Map.entry("snapshot-every", "1GiB"));

  private final Map<String, String> values = new TreeMap<>(DEFAULTS);

  Options(String... arguments) {
    for (int i = 0; i < arguments.length; i += 2) {
      final String name = arguments[i].startsWith("--") ? arguments[i].substring(2) : "";
      if (!DEFAULTS.containsKey(name)) {
        throw new IllegalArgumentException(
            "unknown option '" + arguments[i] + "'; allowed: --" + String.join(", --", names()));
      }
      if (i + 1 == arguments.length) {
        throw new IllegalArgumentException(arguments[i] + " needs a value");
      }
      values.put(name, arguments[i + 1]);
    }
  }

  private static List<String> names() {
    return DEFAULTS.keySet().stream().sorted().toList();
  }

  String text(String name) {
    return values.get(name);
  }

  long number(String name) {
    return parse(name, Long::parseLong, "a whole number, e.g. " + example(name));
  }

  /** All of 64 bits, as a run token is. */
  long unsigned(String name) {
    return parse(name, Long::parseUnsignedLong, "a whole number, e.g. " + example(name));
  }

  /** In ns. */
  long duration(String name) {
    return parse(
        name, text -> SystemUtil.parseDuration(name, text), "a duration, e.g. " + example(name));
  }

  /** In bytes. */
  long size(String name) {
    return parse(
        name,
        text -> SystemUtil.parseSize(name, text.replace("iB", "")),
        "a size, e.g. " + example(name));
  }

  boolean is(String name, String word, String otherWord) {
    final String value = text(name);
    if (!value.equals(word) && !value.equals(otherWord)) {
      throw wrong(name, word + " or " + otherWord);
    }
    return value.equals(word);
  }

  /** For an option that has only one choice. */
  void require(String name, String word) {
    if (!text(name).equals(word)) {
      throw wrong(name, word);
    }
  }

  /** REQUIRES: the option is a directory without a default. */
  Path directory(String name) {
    if (text(name).isEmpty()) {
      throw new IllegalArgumentException("--" + name + " is needed: a directory for this node");
    }
    return Path.of(text(name)).toAbsolutePath();
  }

  /** One {@code host:port} for each node, in the order of their indices. */
  List<String> endpoints(String name) {
    final List<String> endpoints = new ArrayList<>();
    for (final String endpoint : text(name).split(",")) {
      if (!endpoint.matches("\\S+:\\d{1,5}")) {
        throw wrong(name, "host:port,host:port,...");
      }
      endpoints.add(endpoint);
    }
    return endpoints;
  }

  private static String example(String name) {
    return DEFAULTS.get(name);
  }

  private <T> T parse(String name, Function<String, T> parser, String allowed) {
    try {
      return parser.apply(text(name));
    } catch (NumberFormatException e) {
      throw wrong(name, allowed);
    }
  }

  private IllegalArgumentException wrong(String name, String allowed) {
    return new IllegalArgumentException(
        "--" + name + " '" + text(name) + "': must be " + allowed);
  }
}
