package io.barnabas.cli.logging;

import java.util.Optional;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.simple.SimpleLoggerFactory;

/**
 * Writes text log lines through slf4j-simple, which is initialized lazily. Its date format loads
 * all locales of the JDK, which takes a tenth of a node's startup time. Thread-safe.
 */
final class SimpleLoggers {
  private static final class Loaded {
    static final ILoggerFactory LOGGERS = new SimpleLoggerFactory();
  }

  private SimpleLoggers() {}

  /**
   * Returns slf4j-simple's logger of this name, which writes every message regardless of its level.
   */
  private static Logger of(String name) {
    return Loaded.LOGGERS.getLogger(name);
  }

  /** Writes one log event as a line of text. This is the default {@link LogOutput}. */
  static void write(Level level, String logger, String message, Optional<Throwable> cause) {
    of(logger).atLevel(level).setCause(cause.orElse(null)).log(message);
  }

  /** Sets slf4j-simple up on another thread, so that the first line need not wait. */
  static void prepare() {
    Thread.ofPlatform()
        .daemon()
        .name("barnabas-log-lines")
        .start(() -> of(Logger.ROOT_LOGGER_NAME));
  }
}
