package io.barnabas.console.metrics;

import java.util.Locale;

/**
 * The name of an Apache Kafka metric, in the parts of its MBean name: {@code
 * kafka.server:type=…,name=…}.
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

  /** Returns the Prometheus name that the usual jmx_exporter rules give this metric. */
  String prometheusName() {
    String ending = isCounter() ? "_total" : name.endsWith(SHARE) ? "_percent" : "";
    String stem = name.replace(COUNTER, "").replace(SHARE, "");
    return prometheusName(stem + ending);
  }

  /**
   * Returns the Prometheus name that the rules of jmx-monitoring-stacks give this metric. They keep
   * suffixes such as PerSec.
   */
  String monitoringStacksName() {
    return prometheusName(name);
  }

  private String prometheusName(String lastPart) {
    return ("kafka_" + domain + "_" + type + "_" + lastPart)
        .toLowerCase(Locale.ROOT)
        .replace('-', '_');
  }

  public String mbeanName() {
    return "kafka.%s:type=%s,name=%s%s".formatted(domain, type, name, tags);
  }
}
