package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.net.http.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes metrics in the text format of Prometheus. Makes no objects for samples with whole numbers,
 * because a page may have more than a hundred thousand. For one thread.
 */
final class MetricText {
  private static final int BUFFER_BYTES = 64 * 1024;

  /** The longest whole number with its sign, the space before it and the line's end. */
  private static final int MAX_NUMBER_BYTES = 22;

  private final Reply.Target target;
  private byte[] buffer = new byte[BUFFER_BYTES];
  private byte[] name = {};
  private int length;

  MetricText(Reply.Target target) {
    this.target = target;
  }

  /**
   * Writes a metric's HELP and TYPE lines, and makes it the metric to which the following samples
   * belong.
   */
  void begin(String metric, MetricType type, String meaning) throws IOException {
    name = metric.getBytes(UTF_8);
    put("# HELP " + metric + " " + meaning + "\n# TYPE " + metric + " " + type.word() + "\n");
  }

  /** Writes a complete metric that has one sample without labels. */
  void writeSingleSample(String metric, MetricType type, String meaning, double value)
      throws IOException {
    begin(metric, type, meaning);
    sample(Labels.NONE, value);
  }

  /** A gauge with one sample for each row. */
  void gauge(String metric, String meaning, List<Row> rows, int column) throws IOException {
    begin(metric, MetricType.GAUGE, meaning);
    samples(rows, column);
  }

  /**
   * Writes one sample of the current metric for each row, with the value in the given column. All
   * large metrics share this loop, so that the JIT compiles it early.
   */
  void samples(List<Row> rows, int column) throws IOException {
    for (Row row : rows) {
      sample(row.labels, row.values[column]);
    }
  }

  void sample(Labels labels, long value) throws IOException {
    byte[] text = labels.bytes();
    int mostBytes = name.length + text.length + MAX_NUMBER_BYTES;
    if (buffer.length - length < mostBytes) {
      ensureCapacity(mostBytes);
    }
    System.arraycopy(name, 0, buffer, length, name.length);
    int at = length + name.length;
    System.arraycopy(text, 0, buffer, at, text.length);
    at += text.length;
    buffer[at] = ' ';
    at = Digits.put(value, buffer, at + 1);
    buffer[at] = '\n';
    length = at + 1;
  }

  void sample(Labels labels, double value) throws IOException {
    if (value == Math.rint(value) && Math.abs(value) < 1L << 53) {
      sample(labels, (long) value);
      return;
    }
    put(name);
    put(labels.bytes());
    put(" " + formatDouble(value) + "\n");
  }

  /**
   * Writes a sample under the current metric's name plus a suffix, such as a summary's {@code _sum}
   * or {@code _count}.
   */
  void writeSuffixedSample(String suffix, Labels labels, double value) throws IOException {
    byte[] whole = name;
    name = (new String(whole, UTF_8) + suffix).getBytes(UTF_8);
    sample(labels, value);
    name = whole;
  }

  private static String formatDouble(double value) {
    if (Double.isInfinite(value)) {
      return value > 0 ? "+Inf" : "-Inf";
    }
    return Double.toString(value);
  }

  private void put(String text) throws IOException {
    put(text.getBytes(UTF_8));
  }

  private void put(byte[] bytes) throws IOException {
    if (buffer.length - length < bytes.length) {
      ensureCapacity(bytes.length);
    }
    System.arraycopy(bytes, 0, buffer, length, bytes.length);
    length += bytes.length;
  }

  private void ensureCapacity(int bytes) throws IOException {
    flush();
    if (buffer.length < bytes) {
      buffer = new byte[bytes];
    }
  }

  /** Sends what was written so far. */
  void flush() throws IOException {
    target.write(ByteBuffer.wrap(buffer, 0, length));
    length = 0;
  }
}
