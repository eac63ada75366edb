package io.barnabas.metadata;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a mirror's source cluster is reached.
 *
 * @param bootstrapServers {@code HOST:PORT}, separated by commas
 * @param settings of the client, with its credentials. They are never shown or logged
 */
public record MirrorSource(String bootstrapServers, Map<String, String> settings) {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}:]+):[^}]+}");
  private static final Set<String> CREDENTIALS =
      Set.of(
          "sasl.username",
          "sasl.password",
          "ssl.key.password",
          "ssl.keystore.key",
          "ssl.keystore.certificate.chain",
          "ssl.truststore.certificates");

  public MirrorSource {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  /**
   * Returns the name of the config provider if the setting is a credential whose whole value is a
   * reference such as {@code ${file:/path:key}}; otherwise empty.
   */
  public Optional<String> providerOf(String setting) {
    return Optional.ofNullable(settings.get(setting))
        .filter(_ -> CREDENTIALS.contains(setting))
        .map(REFERENCE::matcher)
        .filter(Matcher::matches)
        .map(reference -> reference.group(1));
  }

  public boolean hasReferences() {
    return CREDENTIALS.stream().anyMatch(setting -> providerOf(setting).isPresent());
  }

  @Override
  public String toString() {
    return bootstrapServers;
  }
}
