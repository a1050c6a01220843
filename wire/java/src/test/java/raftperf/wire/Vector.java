// SPDX-License-Identifier: Apache-2.0
package raftperf.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** One of wire/vectors, whose README.md has the format. */
record Vector(Map<String, String> fields) {
  static List<Vector> read(String file) throws IOException {
    String text = Files.readString(Path.of("../vectors", file)).replaceAll("(?m)^#.*\n", "");
    List<Vector> vectors = new ArrayList<>();
    for (String block : text.strip().split("\n\n+")) {
      Map<String, String> fields = new HashMap<>();
      block.lines().map(line -> (line + " ").split(" ", 2))
          .forEach(parts -> fields.put(parts[0], parts[1].strip()));
      vectors.add(new Vector(fields));
    }
    return vectors;
  }

  static ByteBuffer little(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  boolean is(String field, String value) {
    return value.equals(fields.get(field));
  }

  long number(String field) {
    String text = fields.get(field);
    return (text.startsWith("0x") ? new BigInteger(text.substring(2), 16) : new BigInteger(text))
        .longValue();
  }

  <E extends Enum<E>> E constant(String field, Class<E> type) {
    return Enum.valueOf(type, fields.get(field).toUpperCase(Locale.ROOT));
  }

  byte[] bytes(String field) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (String word : fields.getOrDefault(field, "").split(" +")) {
      String[] parts = word.split("\\*");
      int times = parts.length == 1 ? 1 : Integer.parseInt(parts[1]);
      out.writeBytes(HexFormat.of().parseHex(parts[0].repeat(times)));
    }
    return out.toByteArray();
  }

  /** A request's fields, put together as SPEC.md has them. */
  ByteBuffer requestBody() {
    byte[] payload = bytes("payload");
    ByteBuffer body = little(new byte[payload.length + 24]).put(payload);
    for (String field : List.of("magic", "key", "expected", "desired")) {
      if (fields.containsKey(field)) {
        body.putLong(number(field));
      }
    }
    if (fields.containsKey("version_min")) {
      body.putShort((short) number("version_min")).putShort((short) number("version_max"));
    }
    if (fields.containsKey("node")) {
      body.putInt((int) number("node"));
    }
    return body.flip();
  }

  @Override
  public String toString() {
    return fields.get("name");
  }
}
