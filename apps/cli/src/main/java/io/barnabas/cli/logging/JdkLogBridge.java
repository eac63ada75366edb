package io.barnabas.cli.logging;

import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Passes the records of java.util.logging, which gRPC and the JDK use, to the program's loggers.
 */
public final class JdkLogBridge extends Handler {
  private JdkLogBridge() {}

  /** Replaces the JDK's handler, which writes each record as several lines of text. */
  public static void install() {
    Logger root = Logger.getLogger("");
    for (Handler each : root.getHandlers()) {
      root.removeHandler(each);
    }
    root.addHandler(new JdkLogBridge());
  }

  @Override
  public void publish(LogRecord record) {
    LoggerFactory.getLogger(String.valueOf(record.getLoggerName()))
        .atLevel(level(record.getLevel().intValue()))
        .setCause(record.getThrown())
        .log(new SimpleFormatter().formatMessage(record));
  }

  private static Level level(int value) {
    if (value >= java.util.logging.Level.SEVERE.intValue()) {
      return Level.ERROR;
    } else if (value >= java.util.logging.Level.WARNING.intValue()) {
      return Level.WARN;
    }
    return value >= java.util.logging.Level.INFO.intValue() ? Level.INFO : Level.DEBUG;
  }

  @Override
  public void flush() {
    // Nothing is buffered here.
  }

  @Override
  public void close() {
    // The program's loggers stay open until the process ends.
  }
}
