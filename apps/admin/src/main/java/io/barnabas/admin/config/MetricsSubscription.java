package io.barnabas.admin.config;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A subscription to the metrics that clients push (KIP-714).
 *
 * @param metrics prefixes of the metrics' names, with commas between them
 * @param match patterns for the clients; empty for all
 */
public record MetricsSubscription(
    String subscription, String metrics, String match, long intervalMs) {
  private static final String METRICS = "metrics";
  private static final String MATCH = "match";
  private static final String INTERVAL = "interval.ms";

  /** All subscriptions, by name. */
  public static List<MetricsSubscription> list(Admin admin) {
    return names(admin).stream().map(name -> read(admin, name)).toList();
  }

  /** Creates or replaces a subscription. The interval may have a unit, such as 5m. */
  public static void put(
      Admin admin, String name, List<String> metrics, List<String> match, String interval) {
    Map<String, String> values =
        Map.of(
            METRICS, String.join(",", metrics), MATCH, String.join(",", match), INTERVAL, interval);
    settings(name).alter(admin, values, List.of());
  }

  /** Deletes a subscription, which must exist. */
  public static void delete(Admin admin, String name) {
    if (!names(admin).contains(name)) {
      throw new AdminException("There is no subscription %s.".formatted(name));
    }
    settings(name).alter(admin, Map.of(), List.of(METRICS, MATCH, INTERVAL));
  }

  private static MetricsSubscription read(Admin admin, String name) {
    Map<String, ConfigEntry> entries = settings(name).entries(admin);
    Function<String, String> value = key -> Objects.requireNonNull(entries.get(key)).value();
    return new MetricsSubscription(
        name, value.apply(METRICS), value.apply(MATCH), Long.parseLong(value.apply(INTERVAL)));
  }

  private static ResourceSettings settings(String name) {
    return new ResourceSettings(
        new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name), "the subscription " + name);
  }

  private static List<String> names(Admin admin) {
    Set<ConfigResource.Type> type = Set.of(ConfigResource.Type.CLIENT_METRICS);
    return Blocking.await(admin.listConfigResources(type, new ListConfigResourcesOptions()).all())
        .stream()
        .map(ConfigResource::name)
        .sorted()
        .toList();
  }
}
