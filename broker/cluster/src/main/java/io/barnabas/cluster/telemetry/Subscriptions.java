package io.barnabas.cluster.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.cluster.telemetry.ClientTelemetry.ClientSubscription;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.ClientMetricsSettings;
import io.barnabas.metadata.settings.ClientMetricsSettings.Subscription;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.apache.kafka.common.config.ConfigResource;

/** The cluster's subscriptions to the metrics of clients. Immutable. */
final class Subscriptions {
  static final String ALL = "*";

  private final Map<String, Map<String, String>> settings;
  private final List<Subscription> all;

  private Subscriptions(Map<String, Map<String, String>> settings) {
    this.settings = settings;
    all = settings.values().stream().map(ClientMetricsSettings::read).toList();
  }

  static Subscriptions of(ClusterImage image) {
    return new Subscriptions(settings(image));
  }

  /**
   * Returns the subscriptions in a newer metadata image, or this same object if they have not
   * changed.
   */
  Subscriptions updatedFrom(ClusterImage image) {
    Map<String, Map<String, String>> now = settings(image);
    return now.equals(settings) ? this : new Subscriptions(now);
  }

  private static Map<String, Map<String, String>> settings(ClusterImage image) {
    Map<String, Map<String, String>> found = new TreeMap<>();
    image
        .configs()
        .forEach((resource, own) -> {
          if (resource.type() == ConfigResource.Type.CLIENT_METRICS && !own.isEmpty()) {
            found.put(resource.name(), own);
          }
        });
    return found;
  }

  /**
   * Returns the number of metric names in all subscriptions, which is the most that one client can
   * be asked for.
   */
  int metricNameCount() {
    return all.stream().mapToInt(each -> each.metrics().size()).sum();
  }

  /** The metrics that a client must push, and how often. */
  ClientSubscription of(PushingClient client) {
    TreeSet<String> metrics = new TreeSet<>();
    int intervalMs = ClientMetricsSettings.DEFAULT_INTERVAL_MS;
    for (Subscription each : all) {
      if (client.matches(each.match())) {
        metrics.addAll(each.metrics());
        intervalMs = Math.min(intervalMs, each.intervalMs());
      }
    }
    List<String> names = metrics.contains(ALL) ? List.of(ALL) : List.copyOf(metrics);
    CRC32C checksum = new CRC32C();
    checksum.update((names.toString() + intervalMs).getBytes(UTF_8));
    return new ClientSubscription(
        (int) checksum.getValue() ^ client.instanceId().hashCode(), names, intervalMs);
  }
}
