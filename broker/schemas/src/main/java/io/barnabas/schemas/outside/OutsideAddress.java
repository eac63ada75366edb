package io.barnabas.schemas.outside;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * The connection details of an external schema registry.
 *
 * @param urls alternative addresses of the same registry, each with an optional path
 * @param tls the trust store settings, named as for Kafka's clients
 */
public record OutsideAddress(
    List<String> urls, Optional<Password> userInfo, Map<String, Object> tls) {
  public OutsideAddress {
    urls = urls.stream().map(url -> url.replaceFirst("/+$", "")).toList();
    tls = Map.copyOf(tls);
  }
}
