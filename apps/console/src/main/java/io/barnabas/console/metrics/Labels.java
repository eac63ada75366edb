package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;

/**
 * The labels of a Prometheus sample, encoded as they appear in the text format. Several samples may
 * share one instance.
 */
final class Labels {
  static final Labels NONE = new Labels(new byte[0]);
  private static final byte[] TOPIC = bytesOf("topic");
  private static final byte[] PARTITION = bytesOf("partition");

  /** The comma or opening brace, the equals sign, two quotes and the closing brace. */
  private static final int MARKS = 5;

  private final byte[] bytes;

  private Labels(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Some labels, given as names and values in turn. */
  static Labels of(String... namesAndValues) {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      append(namesAndValues[i], namesAndValues[i + 1], text);
    }
    return new Labels(bytesOf(text.append('}').toString()));
  }

  /** Some labels: a value for each name, in the order of the map. */
  static Labels of(Map<String, String> values) {
    StringBuilder text = new StringBuilder("{");
    for (Map.Entry<String, String> each : values.entrySet()) {
      append(each.getKey(), each.getValue(), text);
    }
    return new Labels(bytesOf(text.append('}').toString()));
  }

  /** These labels and a topic. The name of a topic has no character that needs an escape. */
  Labels andTopic(String topic) {
    byte[] value = bytesOf(topic);
    byte[] all = withCapacity(TOPIC, value.length);
    System.arraycopy(value, 0, all, all.length - 2 - value.length, value.length);
    return new Labels(all);
  }

  Labels andPartition(int partition) {
    int digits = Digits.count(partition);
    byte[] all = withCapacity(PARTITION, digits);
    var _ = Digits.put(partition, all, all.length - 2 - digits);
    return new Labels(all);
  }

  /**
   * Returns a copy of the encoded labels with one more label name appended. Space for its value is
   * left before the closing quote and brace, for the caller to fill.
   */
  private byte[] withCapacity(byte[] name, int valueBytes) {
    int kept = bytes.length == 0 ? 0 : bytes.length - 1;
    byte[] all = new byte[kept + name.length + valueBytes + MARKS];
    System.arraycopy(bytes, 0, all, 0, kept);
    all[kept] = (byte) (kept == 0 ? '{' : ',');
    System.arraycopy(name, 0, all, kept + 1, name.length);
    all[kept + 1 + name.length] = '=';
    all[kept + 2 + name.length] = '"';
    all[all.length - 2] = '"';
    all[all.length - 1] = '}';
    return all;
  }

  private static byte[] bytesOf(String text) {
    return text.getBytes(UTF_8);
  }

  private static void append(String name, String value, StringBuilder text) {
    text.append(text.length() == 1 ? "" : ",").append(name).append("=\"");
    text.append(escaped(value)).append('"');
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  /** Returns the encoded labels without copying them. The caller must not change the array. */
  byte[] bytes() {
    return bytes;
  }
}
