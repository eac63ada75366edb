package io.barnabas.console.metrics;

import io.barnabas.cluster.telemetry.PushingClient;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The names of clients' metrics, as Prometheus allows them. No client can use a name or label of
 * this node's own metrics.
 */
final class ClientNames {
  private static final int MAX_LABEL_CHARACTERS = 256;

  private ClientNames() {}

  /**
   * Converts a client's metric name into a valid Prometheus name. Dots become underscores, and
   * names outside {@code org.apache.kafka} get the prefix {@code client_}.
   */
  static String metric(String name) {
    String allowed = sanitizeName(name);
    return allowed.startsWith("org_apache_kafka_") ? allowed : "client_" + allowed;
  }

  /** The labels that all metrics of a client have. */
  static Map<String, String> labels(PushingClient client) {
    Map<String, String> labels = new LinkedHashMap<>();
    String id = client.clientId();
    labels.put("client_id", id.substring(0, Math.min(id.length(), MAX_LABEL_CHARACTERS)));
    labels.put("client_instance_id", client.instanceId().toString());
    labels.put("client_software_name", client.software().name());
    return labels;
  }

  /** These labels plus the attributes of one value. */
  static Map<String, String> labels(Map<String, String> ofClient, Map<String, String> attributes) {
    Map<String, String> all = new LinkedHashMap<>(ofClient);
    attributes.forEach((name, value) -> {
      String allowed = sanitizeName(name);
      boolean isPlain = !allowed.isEmpty() && Character.isLetter(allowed.charAt(0));
      all.putIfAbsent(isPlain ? allowed : "label_" + allowed, value);
    });
    return all;
  }

  private static String sanitizeName(String name) {
    return name.replaceAll("[^a-zA-Z0-9_]", "_");
  }
}
