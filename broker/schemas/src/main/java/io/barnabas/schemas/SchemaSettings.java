package io.barnabas.schemas;

import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of the schema registry. */
public final class SchemaSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  public static final Setting<String> LISTENER =
      DECLARE
          .ofString(
              "schema.registry.listener",
              "",
              Declarations.like(
                  "http://host:port or https://host:port", ListenerAddress::checkHttp))
          .doc(
              "The address of the schema registry's REST API, such as http://127.0.0.1:8081. Give"
                  + " it to all brokers. Empty means no registry. https takes the same settings as"
                  + " in http.listener.");

  public static final Setting<Boolean> PLAINTEXT_SIGN_IN =
      DECLARE
          .ofBoolean("schema.registry.plaintext.sign.in.enable", false)
          .doc(
              "Let the schema registry take passwords and tokens over http from other machines,"
                  + " such as a proxy that terminates TLS, although all SASL listeners have TLS.");

  /** The settings of the built-in registry, for the node's catalog of settings. */
  public static final Declarations ALL = DECLARE.build();

  private SchemaSettings() {}

  /**
   * Returns the address of the registry's REST API, or empty if the node runs no registry. A node
   * that is only a controller never runs one.
   */
  public static Optional<ListenerAddress> listener(NodeSettings settings) {
    return settings.cluster().isBroker()
        ? ListenerAddress.parse(settings.get(LISTENER))
        : Optional.empty();
  }

  /**
   * Returns the features with which the node registers: the given ones, plus the schema registry's
   * feature if this node runs a registry.
   */
  public static List<FeatureRange> addRegistryFeatureIfEnabled(
      NodeSettings settings, List<FeatureRange> others) {
    return listener(settings).isEmpty()
        ? others
        : Stream.concat(others.stream(), Stream.of(SchemasProtection.REGISTRY)).toList();
  }
}
