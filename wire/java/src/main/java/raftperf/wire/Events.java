// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

/** A server's log: one line of JSON for each event. */
public final class Events {
  private Events() {}

  /** Writes to standard error. The fields are names and their values, in turn. */
  public static void log(String event, Object... fields) {
    System.err.println(format(event, System.currentTimeMillis(), fields));
  }

  static String format(String event, long unixMs, Object... fields) {
    StringBuilder line = new StringBuilder("{\"event\":\"").append(event);
    line.append("\",\"unix_ms\":").append(unixMs);
    for (int i = 0; i < fields.length; i += 2) {
      line.append(",\"").append(fields[i]).append("\":");
      if (fields[i + 1] instanceof Number number) {
        line.append(number);
      } else {
        quote(String.valueOf(fields[i + 1]), line);
      }
    }
    return line.append('}').toString();
  }

  private static void quote(String text, StringBuilder line) {
    line.append('"');
    for (char c : text.toCharArray()) {
      if (c == '"' || c == '\\') {
        line.append('\\').append(c);
      } else if (c < ' ') {
        line.append(String.format("\\u%04x", (int) c));
      } else {
        line.append(c);
      }
    }
    line.append('"');
  }
}
