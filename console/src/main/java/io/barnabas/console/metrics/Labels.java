package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Map;

/** The labels of a sample, as they are written. Several samples may share them. */
final class Labels {
  /** No labels. */
  static final Labels NONE = new Labels("");

  private final byte[] bytes;

  private Labels(String text) {
    this(text.getBytes(UTF_8));
  }

  private Labels(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Some labels, given as names and values in turn. */
  static Labels of(String... namesAndValues) {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      append(namesAndValues[i], namesAndValues[i + 1], text);
    }
    return new Labels(text.append('}').toString());
  }

  /** Some labels: a value for each name, in the order of the map. */
  static Labels of(Map<String, String> values) {
    StringBuilder text = new StringBuilder("{");
    values.forEach((name, value) -> append(name, value, text));
    return new Labels(text.append('}').toString());
  }

  /**
   * These labels plus one label with a number. There must be at least one label already. Makes
   * little garbage.
   */
  Labels and(String name, int number) {
    byte[] more = ("," + name + "=\"" + number + "\"}").getBytes(UTF_8);
    int end = bytes.length - 1;
    byte[] all = Arrays.copyOf(bytes, end + more.length);
    System.arraycopy(more, 0, all, end, more.length);
    return new Labels(all);
  }

  private static void append(String name, String value, StringBuilder text) {
    text.append(text.length() == 1 ? "" : ",").append(name).append("=\"");
    text.append(escaped(value)).append('"');
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  /** The caller must not change the result. */
  byte[] bytes() {
    return bytes;
  }
}
