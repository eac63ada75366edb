package io.barnabas.schemas.outside;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * How a node reaches an outside registry.
 *
 * @param urls of the same registry, each perhaps with a path
 * @param tls the settings of a trust store, named as for Kafka's clients
 */
public record OutsideAddress(
    List<String> urls, Optional<Password> userInfo, Map<String, Object> tls) {
  public OutsideAddress {
    urls = urls.stream().map(url -> url.replaceFirst("/+$", "")).toList();
    tls = Map.copyOf(tls);
  }
}
