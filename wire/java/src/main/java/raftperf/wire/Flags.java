// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command line of {@code --name value} pairs, of which a later one wins. Each getter defines an
 * option. The defaults of knobs are in system.toml; one that a description omits is empty here, and
 * leaves the library's setting. A mistake is an IllegalArgumentException with a message for users.
 */
public final class Flags {
  private static final Pattern DURATION = Pattern.compile("([0-9]+(?:\\.[0-9]+)?)(ns|us|ms|s|m|h)");
  private static final Map<String, Long> NANOSECONDS = Map.of("ns", 1L, "us", 1_000L,
      "ms", 1_000_000L, "s", 1_000_000_000L, "m", 60_000_000_000L, "h", 3_600_000_000_000L);

  private final Map<String, String> unread = new LinkedHashMap<>();
  private final List<String> defined = new ArrayList<>();

  Flags(String... arguments) {
    for (int i = 0; i < arguments.length; i += 2) {
      if (!arguments[i].startsWith("--") || i + 1 == arguments.length) {
        throw new IllegalArgumentException(arguments[i] + ": expected --NAME VALUE; the system's "
            + "system.toml lists the options");
      }
      unread.put(arguments[i], arguments[i + 1]);
    }
  }

  public Optional<Integer> count(String name, int min) {
    return find(name, "a whole number of at least " + min, text -> {
      int value = Integer.parseInt(text);
      return value >= min ? value : null;
    });
  }

  public Optional<Duration> duration(String name) {
    return find(name, "a duration, such as 500ms", text -> {
      Matcher parts = DURATION.matcher(text);
      return !parts.matches() ? null : Duration.ofNanos(new BigDecimal(parts.group(1))
          .multiply(BigDecimal.valueOf(NANOSECONDS.get(parts.group(2)))).longValueExact());
    });
  }

  public Optional<String> choice(String name, String... choices) {
    return find(name, String.join(" or ", choices),
        text -> List.of(choices).contains(text) ? text : null);
  }

  public Optional<Boolean> isOn(String name) {
    return choice(name, "on", "off").map("on"::equals);
  }

  /** A required option. The parser refuses a text with null or an exception. */
  public <T> T get(String name, String expected, Function<String, T> parser) {
    return find(name, expected, parser).orElseThrow(
        () -> new IllegalArgumentException(name + " is missing: give " + expected));
  }

  private <T> Optional<T> find(String name, String expected, Function<String, T> parser) {
    defined.add(name);
    String text = unread.remove(name);
    if (text == null) {
      return Optional.empty();
    }
    T value;
    try {
      value = parser.apply(text);
    } catch (IllegalArgumentException | ArithmeticException e) {
      value = null;
    }
    if (value == null) {
      throw new IllegalArgumentException(name + " " + text + ": expected " + expected);
    }
    return Optional.of(value);
  }

  void refuseUnread() {
    if (!unread.isEmpty()) {
      throw new IllegalArgumentException(unread.keySet().iterator().next()
          + ": unknown option; there are " + String.join(", ", defined));
    }
  }
}
