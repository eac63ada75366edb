package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** The settings of the pages with metrics and health. */
final class ConsoleDefinitions {
  /** The address of the pages. */
  static final String HTTP_LISTENER = "http.listener";

  /** The setting for the largest push of a client's metrics. */
  static final String TELEMETRY_MAX_BYTES = "telemetry.max.bytes";

  private static final int MIB = 1 << 20;

  private ConsoleDefinitions() {}

  static void define(ConfigDef d) {
    d.define(
        HTTP_LISTENER,
        STRING,
        "http://127.0.0.1:9404",
        ConfigDef.LambdaValidator.with(ConsoleDefinitions::checkHttp, () -> "http://host:port"),
        MEDIUM,
        "The address for metrics and health. No host means all addresses. Empty means none. If"
            + " another process has the default port, the node runs without this address.");
    d.define(
        TELEMETRY_MAX_BYTES,
        INT,
        MIB,
        atLeast(1),
        LOW,
        "The most metrics that a client may push at once, both before and after they are"
            + " unpacked.");
  }

  private static void checkHttp(String name, Object value) {
    boolean isGood =
        value instanceof String text
            && (text.isBlank()
                || ListenerAddress.parse(text)
                    .filter(each -> each.name().equals("HTTP"))
                    .isPresent());
    if (!isGood) {
      throw new ConfigException(name, value, "Value must be like http://127.0.0.1:9404, or empty");
    }
  }
}
