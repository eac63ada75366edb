package io.barnabas.cli.dev;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.settings.ListenerAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * One node of the dev cluster, as described by its settings file.
 *
 * @param log the file that receives its log output
 * @param address where clients reach it, as host:port
 * @param http its listener for metrics and the console; empty if its file names none
 * @param schemaRegistry the URL of its schema registry; empty if its file names none
 */
record DevMember(
    int id,
    Path settings,
    Path log,
    String address,
    Optional<ListenerAddress> http,
    Optional<String> schemaRegistry) {
  static final String REGISTRY_LISTENER = "schema.registry.listener";

  private static final String SCHEME = "://";

  /** Reads the settings file of the node with this ID in the cluster's directory. */
  static DevMember of(Path directory, int id) {
    Path settings = settings(directory, id);
    Properties file = PropertiesFile.read(settings);
    String listeners = file.getProperty("listeners", "");
    String first = listeners.split(",", -1)[0].strip();
    int scheme = first.indexOf(SCHEME);
    if (scheme < 0) {
      throw new AdminException(
          "The file %s does not say in listeners where the node listens.".formatted(settings));
    }
    return new DevMember(
        id,
        settings,
        directory.resolve("node-%s.log".formatted(id)),
        first.substring(scheme + SCHEME.length()),
        ListenerAddress.parse(file.getProperty("http.listener", "")),
        Optional.of(file.getProperty(REGISTRY_LISTENER, "").strip()).filter(url -> !url.isEmpty()));
  }

  /** The address of the node's own console. */
  Optional<String> console() {
    return http.map(listener -> ConsoleSettings.url(listener, listener.port()));
  }

  static Path settings(Path directory, int id) {
    return directory.resolve("node-%s.properties".formatted(id));
  }

  static Path data(Path directory, int id) {
    return directory.resolve("node-%s".formatted(id));
  }
}
