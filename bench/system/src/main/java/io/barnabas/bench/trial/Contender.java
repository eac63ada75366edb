package io.barnabas.bench.trial;

import java.util.Map;

/** A broker with a promise about flushing and its settings; what stands in one column. */
public enum Contender {
  /** Apache Kafka as it comes: it acknowledges before the data is on disk. */
  KAFKA(true),
  /** Apache Kafka, its topics set to flush before every acknowledgement. */
  KAFKA_FSYNC(true),
  /** Apache Kafka, noticing dead brokers as soon as Barnabas does by its settings. */
  KAFKA_SHORT_SESSION(true),
  /** Apache Kafka with more fetchers, larger fetches, and socket buffers that the kernel sizes. */
  KAFKA_TUNED(true),
  /** Barnabas as it comes: it flushes before every acknowledgement. */
  BARNABAS(false),
  /** Barnabas, its topics set to Kafka's weaker promise. */
  BARNABAS_NO_FSYNC(false),
  /** Another build of Barnabas as it comes, such as the one before a change. */
  BASELINE(false);

  private final boolean kafka;

  Contender(boolean kafka) {
    this.kafka = kafka;
  }

  /** Whether the broker is Apache Kafka. */
  public boolean isKafka() {
    return kafka;
  }

  /** Whether this is how the broker comes. */
  public boolean isDefault() {
    return topicSettings().isEmpty() && nodeSettings().isEmpty();
  }

  /** What its topics are created with. */
  public Map<String, String> topicSettings() {
    return switch (this) {
      case KAFKA_FSYNC -> Map.of("flush.messages", "1");
      case BARNABAS_NO_FSYNC -> Map.of("flush.messages", Long.toString(Long.MAX_VALUE));
      case KAFKA, KAFKA_SHORT_SESSION, KAFKA_TUNED, BARNABAS, BASELINE -> Map.of();
    };
  }

  /** What the nodes of a cluster are started with. */
  public Map<String, String> nodeSettings() {
    return switch (this) {
      case KAFKA_SHORT_SESSION ->
          Map.of("broker.session.timeout.ms", "3000", "broker.heartbeat.interval.ms", "500");
      case KAFKA_TUNED ->
          Map.of(
              "num.replica.fetchers", "4",
              "replica.fetch.max.bytes", "10485760",
              "replica.socket.receive.buffer.bytes", "-1",
              "socket.receive.buffer.bytes", "-1",
              "socket.send.buffer.bytes", "-1");
      case KAFKA, KAFKA_FSYNC, BARNABAS, BARNABAS_NO_FSYNC, BASELINE -> Map.of();
    };
  }
}
