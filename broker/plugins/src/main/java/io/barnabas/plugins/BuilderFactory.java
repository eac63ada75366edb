package io.barnabas.plugins;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;

/**
 * Creates the principal builders of one listener. Each serves one use, because Kafka gives each
 * connection its own, so they need not be thread-safe.
 *
 * @param loader the builder's context class loader, which it needs in an authorizer's calls too
 */
record BuilderFactory(
    Class<? extends KafkaPrincipalBuilder> type, PluginLoader loader, Map<String, Object> configs) {
  /**
   * Applies a function to a new builder, and closes the builder. Must run in a call of a plug-in.
   */
  <T> T withNewBuilder(Function<KafkaPrincipalBuilder, T> use) throws Exception {
    return loader.runAsContext(() -> {
      KafkaPrincipalBuilder builder = type.getConstructor().newInstance();
      try (AutoCloseable _ = builder instanceof AutoCloseable closeable ? closeable : () -> {}) {
        if (builder instanceof Configurable configurable) {
          configurable.configure(new HashMap<>(configs));
        }
        return use.apply(builder);
      }
    });
  }

  @Override
  public String toString() {
    return type.getName();
  }
}
