package io.barnabas.console.otlp;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Parses OpenTelemetry's MetricsData message, and extracts gauges and cumulative sums. It skips
 * histograms, which Kafka's clients do not send, and delta sums, which a node does not request. The
 * field numbers are those of OpenTelemetry's metrics.proto.
 */
public final class OtlpMetrics {
  /**
   * The length at which metric names and attributes are truncated. It fits the longest topic name.
   */
  private static final int MAX_TEXT_BYTES = 256;

  private static final int MAX_ATTRIBUTES = 16;

  private static final int SINCE_LAST_MESSAGE = 1;

  private final Target target;

  private OtlpMetrics(Target target) {
    this.target = target;
  }

  @FunctionalInterface
  public interface Target {
    /**
     * Takes one value.
     *
     * @param attributes those of the client and those of the value, with their names
     * @param onlyGrows whether the metric is a counter
     * @return whether the target takes more values
     */
    boolean accept(String metric, Map<String, String> attributes, double value, boolean onlyGrows);
  }

  /**
   * Reads a message until its end, or until the target takes no more.
   *
   * @throws org.apache.kafka.common.InvalidRecordException if the message is malformed
   */
  public static void read(ByteBuffer message, Target target) {
    new OtlpMetrics(target).readMetricsData(message);
  }

  private void readMetricsData(ByteBuffer message) {
    ProtobufFields data = new ProtobufFields(message);
    boolean takesMore = true;
    while (takesMore && data.next()) {
      takesMore = data.number() != 1 || readResourceMetrics(data.content());
    }
  }

  private boolean readResourceMetrics(ByteBuffer message) {
    Map<String, String> attributes = new LinkedHashMap<>();
    ProtobufFields first = new ProtobufFields(message);
    while (first.next()) {
      if (first.number() == 1) {
        readAttributes(first.content(), 1, attributes);
      }
    }
    ProtobufFields fields = new ProtobufFields(message);
    boolean takesMore = true;
    while (takesMore && fields.next()) {
      takesMore = fields.number() != 2 || readScopeMetrics(fields.content(), attributes);
    }
    return takesMore;
  }

  private boolean readScopeMetrics(ByteBuffer message, Map<String, String> common) {
    ProtobufFields fields = new ProtobufFields(message);
    boolean takesMore = true;
    while (takesMore && fields.next()) {
      takesMore = fields.number() != 2 || readMetric(fields.content(), common);
    }
    return takesMore;
  }

  private boolean readMetric(ByteBuffer message, Map<String, String> common) {
    String name = "";
    ByteBuffer points = message.slice(0, 0);
    boolean isSum = false;
    ProtobufFields fields = new ProtobufFields(message);
    while (fields.next()) {
      switch (fields.number()) {
        case 1 -> name = fields.text(MAX_TEXT_BYTES);
        case 5 -> points = fields.content();
        case 7 -> {
          points = fields.content();
          isSum = true;
        }
        default -> {
          // Descriptions, units and histograms are ignored.
        }
      }
    }
    boolean onlyGrows = false;
    if (isSum) {
      ProtobufFields sum = new ProtobufFields(points);
      while (sum.next()) {
        if (sum.number() == 2 && sum.value() == SINCE_LAST_MESSAGE) {
          return true;
        } else if (sum.number() == 3) {
          onlyGrows = sum.value() != 0;
        }
      }
    }
    return readDataPoints(name, points, common, onlyGrows);
  }

  private boolean readDataPoints(
      String name, ByteBuffer message, Map<String, String> common, boolean onlyGrows) {
    ProtobufFields fields = new ProtobufFields(message);
    boolean takesMore = true;
    while (takesMore && fields.next()) {
      if (fields.number() == 1) {
        Map<String, String> attributes = new LinkedHashMap<>(common);
        readAttributes(fields.content(), 7, attributes);
        takesMore = target.accept(name, attributes, value(fields.content()), onlyGrows);
      }
    }
    return takesMore;
  }

  private static double value(ByteBuffer point) {
    double value = 0;
    ProtobufFields fields = new ProtobufFields(point);
    while (fields.next()) {
      if (fields.number() == 4) {
        value = fields.decimal();
      } else if (fields.number() == 6) {
        value = fields.value();
      }
    }
    return value;
  }

  /** Adds the attributes that a message has in the fields of one number. */
  private static void readAttributes(ByteBuffer message, int number, Map<String, String> all) {
    ProtobufFields fields = new ProtobufFields(message);
    while (fields.next()) {
      if (fields.number() == number && all.size() < MAX_ATTRIBUTES) {
        readAttribute(fields.content(), all);
      }
    }
  }

  private static void readAttribute(ByteBuffer message, Map<String, String> all) {
    String name = "";
    String value = "";
    ProtobufFields fields = new ProtobufFields(message);
    while (fields.next()) {
      if (fields.number() == 1) {
        name = fields.text(MAX_TEXT_BYTES);
      } else if (fields.number() == 2) {
        value = text(fields.content());
      }
    }
    if (!value.isEmpty()) {
      all.put(name, value);
    }
  }

  private static String text(ByteBuffer anyValue) {
    ProtobufFields fields = new ProtobufFields(anyValue);
    String text = "";
    while (fields.next()) {
      text =
          switch (fields.number()) {
            case 1 -> fields.text(MAX_TEXT_BYTES);
            case 2 -> Boolean.toString(fields.value() != 0);
            case 3 -> Long.toString(fields.value());
            case 4 -> Double.toString(fields.decimal());
            default -> "";
          };
    }
    return text;
  }
}
