package io.barnabas.cli.logging;

import java.util.Locale;
import org.slf4j.event.Level;

/** The minimum level that a message needs in order to be logged. */
enum Threshold {
  TRACE(Level.TRACE.toInt()),
  DEBUG(Level.DEBUG.toInt()),
  INFO(Level.INFO.toInt()),
  WARN(Level.WARN.toInt()),
  ERROR(Level.ERROR.toInt()),
  OFF(Integer.MAX_VALUE);

  private final int least;

  Threshold(int least) {
    this.least = least;
  }

  /** Parses a level name, ignoring case. FATAL is treated as ERROR, and an unknown name as INFO. */
  static Threshold of(String level) {
    return switch (level.toUpperCase(Locale.ROOT)) {
      case "TRACE" -> TRACE;
      case "DEBUG" -> DEBUG;
      case "WARN" -> WARN;
      case "ERROR", "FATAL" -> ERROR;
      case "OFF" -> OFF;
      default -> INFO;
    };
  }

  boolean isEnabled(Level level) {
    return level.toInt() >= least;
  }
}
