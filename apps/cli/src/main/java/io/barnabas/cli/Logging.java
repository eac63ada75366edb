package io.barnabas.cli;

import io.barnabas.cli.logging.NodeLoggingProvider;
import java.util.Map;

/**
 * Sets up the log output, which goes to standard error. {@link io.barnabas.cli.logging} has the
 * loggers.
 */
public final class Logging {
  private static final String PREFIX = "org.slf4j.simpleLogger.";

  private Logging() {}

  /**
   * Chooses levels and form before the first logger exists. System properties of slf4j-simple
   * override these choices.
   */
  public static void configure(String... arguments) {
    boolean isNode = arguments.length > 0 && arguments[0].equals("start");
    Map<String, String> settings =
        Map.of(
            "defaultLogLevel", isNode ? "info" : "off",
            "log.org.apache.kafka", isNode ? "warn" : "off",
            // The console's clients would warn of each node that is down, at each attempt.
            "log.org.apache.kafka.clients", isNode ? "error" : "off",
            // This package logs the stack trace of each exception that it throws.
            "log.org.apache.kafka.common.security.ssl", "off",
            "log.org.apache.ratis", isNode ? "error" : "off",
            // The console of dev reports its own defects.
            "log.io.barnabas.console.web", "info",
            "showDateTime", "true",
            "dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
            "showThreadName", "false",
            "showShortLogName", "true");
    settings.forEach((name, value) -> putIfAbsent(PREFIX + name, value));
    putIfAbsent("slf4j.provider", NodeLoggingProvider.class.getName());
    // Otherwise slf4j names its provider at each start.
    putIfAbsent("slf4j.internal.verbosity", "WARN");
  }

  private static void putIfAbsent(String name, String value) {
    if (System.getProperty(name) == null) {
      System.setProperty(name, value);
    }
  }
}
