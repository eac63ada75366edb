package io.barnabas.cli.logging;

import java.util.Optional;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.simple.SimpleLoggerFactory;

/**
 * The loggers of slf4j-simple, which write the lines. Its format of dates reads all locales of the
 * JDK, which takes a tenth of a start. So it is set up only for the first line. Thread-safe.
 */
final class SimpleLoggers {
  private static final class Loaded {
    static final ILoggerFactory LOGGERS = new SimpleLoggerFactory();
  }

  private SimpleLoggers() {}

  /** The logger of this name. It writes every message that it gets. */
  private static Logger of(String name) {
    return Loaded.LOGGERS.getLogger(name);
  }

  /** The {@link LogOutput} for lines of text. */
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
