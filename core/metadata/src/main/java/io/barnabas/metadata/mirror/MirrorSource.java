package io.barnabas.metadata.mirror;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * How a mirror's source cluster is reached.
 *
 * @param bootstrapServers {@code HOST:PORT}, separated by commas
 * @param settings of the client, with its credentials. They are never shown or logged
 */
public record MirrorSource(String bootstrapServers, Map<String, String> settings) {
  public MirrorSource {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  @Override
  public String toString() {
    return bootstrapServers;
  }
}
