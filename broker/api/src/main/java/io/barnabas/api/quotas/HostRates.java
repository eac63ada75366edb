package io.barnabas.api.quotas;

import io.barnabas.metadata.SecurityImage;
import io.barnabas.net.ConnectionRateLimits;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * The connection_creation_rate quotas of IP addresses, in connections per second. Quotas for host
 * names are ignored, because a lookup could be slow and could differ between nodes.
 *
 * @param ofOthers the rate for addresses without their own quota
 * @param byHost the rates by literal IP address
 */
public record HostRates(int ofOthers, Map<String, Integer> byHost) {
  static final HostRates NONE = new HostRates(Integer.MAX_VALUE, Map.of());

  private static final String KEY = "connection_creation_rate";

  public static HostRates of(SecurityImage security) {
    Map<String, Integer> byHost = new HashMap<>();
    int ofOthers = Integer.MAX_VALUE;
    for (Map.Entry<Optional<String>, Integer> each : configuredRates(security).entrySet()) {
      if (each.getKey().isEmpty()) {
        ofOthers = each.getValue();
      } else {
        address(each.getKey().get()).ifPresent(host -> byHost.put(host, each.getValue()));
      }
    }
    return byHost.isEmpty() && ofOthers == Integer.MAX_VALUE
        ? NONE
        : new HostRates(ofOthers, Map.copyOf(byHost));
  }

  /**
   * Returns the hosts whose quota has no effect because it names a host instead of an IP address.
   */
  public static List<String> ignoredHostNames(SecurityImage security) {
    return configuredRates(security).keySet().stream()
        .flatMap(Optional::stream)
        .filter(host -> address(host).isEmpty())
        .sorted()
        .toList();
  }

  /** Returns the configured connection rates by host. The default quota has an empty key. */
  private static Map<Optional<String>, Integer> configuredRates(SecurityImage security) {
    Map<Optional<String>, Integer> given = new HashMap<>();
    security
        .quotas()
        .forEach((entity, quotas) -> {
          Double rate = quotas.get(KEY);
          if (rate != null) {
            @Nullable String host = entity.entries().get(ClientQuotaEntity.IP);
            given.put(Optional.ofNullable(host), rate.intValue());
          }
        });
    return given;
  }

  /** Returns the canonical form of a literal IP address, or empty if the text is a host name. */
  public static Optional<String> address(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host).getHostAddress());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  public ConnectionRateLimits addTo(ConnectionRateLimits limits) {
    return new ConnectionRateLimits(
        limits.perSecond(),
        limits.ofListeners(),
        new ConnectionRateLimits.OfHosts(
            limits.ofHosts().maxConnections(),
            limits.ofHosts().maxConnectionsByHost(),
            ofOthers,
            byHost));
  }
}
