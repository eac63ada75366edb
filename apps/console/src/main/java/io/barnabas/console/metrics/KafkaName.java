package io.barnabas.console.metrics;

import java.util.Locale;

/**
 * The name of a metric of Apache Kafka, as its MBean has it: {@code kafka.server:type=…,name=…}.
 *
 * @param domain such as {@code server}
 * @param type such as {@code ReplicaManager}
 * @param name such as {@code IsrShrinksPerSec}
 * @param tags the rest of the MBean's name, such as {@code ,ackType=Accept}; usually empty
 */
public record KafkaName(String domain, String type, String name, String tags) {
  private static final String COUNTER = "PerSec";
  private static final String SHARE = "Percent";

  public KafkaName(String domain, String type, String name) {
    this(domain, type, name, "");
  }

  KafkaName tagged(String key, String value) {
    return new KafkaName(domain, type, name, tags + "," + key + "=" + value);
  }

  /** Whether the metric only grows. */
  public boolean isCounter() {
    return name.endsWith(COUNTER);
  }

  /** The name that the customary rules of jmx_exporter make of it. */
  String inPrometheus() {
    String ending = isCounter() ? "_total" : name.endsWith(SHARE) ? "_percent" : "";
    String stem = name.replace(COUNTER, "").replace(SHARE, "");
    return inPrometheus(stem + ending);
  }

  /** The name that the rules of jmx-monitoring-stacks make of it. They keep the ending. */
  String inMonitoringStacks() {
    return inPrometheus(name);
  }

  private String inPrometheus(String lastPart) {
    return ("kafka_" + domain + "_" + type + "_" + lastPart)
        .toLowerCase(Locale.ROOT)
        .replace('-', '_');
  }

  public String ofBean() {
    return "kafka.%s:type=%s,name=%s%s".formatted(domain, type, name, tags);
  }
}
