package io.barnabas.console;

import static io.barnabas.settings.Declarations.like;

import io.barnabas.server.NodeCatalog;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingCatalog;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;

/** The settings of the HTTP pages with metrics and health. */
public final class ConsoleSettings {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<String> HTTP_LISTENER =
      DECLARE
          .ofString(
              "http.listener",
              "http://127.0.0.1:9404",
              like("http://host:port", ConsoleSettings::checkAddress))
          .doc(
              "The address for metrics and health. No host means all addresses. Empty means none."
                  + " If another process has the default port, the node runs without this"
                  + " address.");

  /** The settings of a node that runs with a console, as those of the command line do. */
  public static final SettingCatalog CATALOG = NodeCatalog.SETTINGS.with(DECLARE.build());

  private ConsoleSettings() {}

  private static void checkAddress(String name, String value) {
    if (!value.isBlank()
        && ListenerAddress.parse(value).filter(each -> each.name().equals("HTTP")).isEmpty()) {
      throw new ConfigException(name, value, "Value must be like http://127.0.0.1:9404, or empty");
    }
  }

  /** The address of the pages; empty if there are to be none. */
  public static Optional<ListenerAddress> listener(NodeSettings settings) {
    return ListenerAddress.parse(settings.get(HTTP_LISTENER));
  }
}
