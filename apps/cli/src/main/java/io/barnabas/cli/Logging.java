package io.barnabas.cli;

import io.barnabas.cli.logging.JdkLogBridge;
import io.barnabas.cli.logging.JsonLog;
import io.barnabas.cli.logging.NodeLoggers;
import io.barnabas.cli.logging.NodeLoggingProvider;
import io.barnabas.world.Clock;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sets up the log output, which goes to standard error. {@link io.barnabas.cli.logging} has the
 * loggers.
 */
public final class Logging {
  private static final String PREFIX = "org.slf4j.simpleLogger.";

  private Logging() {}

  /**
   * Sets the log levels and the line format for the given command. Must be called before the first
   * logger is created. System properties of slf4j-simple override these defaults.
   */
  public static void configure(String... arguments) {
    boolean isNode = arguments.length > 0 && arguments[0].equals("start");
    Map<String, String> settings =
        Map.of(
            "defaultLogLevel", isNode ? "info" : "off",
            "log.org.apache.kafka", isNode ? "warn" : "off",
            // The web console's Kafka clients would log a warning for every attempt to connect to a
            // node that is down.
            "log.org.apache.kafka.clients", isNode ? "error" : "off",
            // This package logs the stack trace of each exception that it throws.
            "log.org.apache.kafka.common.security.ssl", "off",
            "log.org.apache.ratis", isNode ? "error" : "off",
            // The web console of "barnabas dev" must be able to log its own internal errors.
            "log.io.barnabas.console.web", "info",
            "showDateTime", "true",
            "dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
            "showThreadName", "false",
            "showShortLogName", "true");
    settings.forEach((name, value) -> putIfAbsent(PREFIX + name, value));
    // "config check" must show the warning that a plug-in may lack a library.
    putIfAbsent(PREFIX + "log.io.barnabas.plugins.LibraryCheck", "warn");
    putIfAbsent("slf4j.provider", NodeLoggingProvider.class.getName());
    // Otherwise slf4j prints the name of its provider at every startup.
    putIfAbsent("slf4j.internal.verbosity", "WARN");
  }

  /**
   * Switches all further output of the process to JSON, one object per line. That includes the
   * output of libraries that use the JDK's logging, print to the standard streams, or let an
   * exception end a thread.
   */
  static void useJson(Clock clock) {
    JsonLog errors = new JsonLog(System.err, clock);
    if (LoggerFactory.getILoggerFactory() instanceof NodeLoggers loggers) {
      loggers.writeTo(errors);
    }
    System.setErr(errors.asStream(Level.ERROR, "stderr"));
    System.setOut(new JsonLog(System.out, clock).asStream(Level.INFO, "stdout"));
    JdkLogBridge.install();
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
        LoggerFactory.getLogger(Logging.class)
            .error("An exception has ended the thread {}", thread.getName(), failure));
  }

  private static void putIfAbsent(String name, String value) {
    if (System.getProperty(name) == null) {
      System.setProperty(name, value);
    }
  }
}
