package io.barnabas.cluster.configs;

import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the log levels of this process, with Kafka's level names. The SLF4J logger
 * factory implements this interface if levels can be changed at run time. Thread-safe.
 */
public interface LoggerLevels {
  /** The logger from which all others inherit. */
  String ROOT = "root";

  /**
   * Returns the effective level of every existing logger, of the loggers' packages and of the root
   * logger, by name.
   */
  Map<String, String> levels();

  /**
   * Changes the level of a logger, and of those under it that have none of their own.
   *
   * @param logger one of {@link #levels}
   * @param level TRACE, DEBUG, INFO, WARN, ERROR or FATAL; empty lets it inherit again
   */
  void change(String logger, Optional<String> level);

  /** The levels of this program; empty if they cannot be changed while it runs. */
  static Optional<LoggerLevels> ofThisProcess() {
    return LoggerFactory.getILoggerFactory() instanceof LoggerLevels levels
        ? Optional.of(levels)
        : Optional.empty();
  }
}
