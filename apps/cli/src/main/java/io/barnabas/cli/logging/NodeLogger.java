package io.barnabas.cli.logging;

import io.barnabas.world.Printable;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * A logger with a changeable level. A {@link LogOutput} writes its messages. Messages contain
 * clients' text, so each one is escaped and shortened here. Thread-safe.
 */
final class NodeLogger extends LegacyAbstractLogger {
  static final int MAX_MESSAGE_LENGTH = 8_000;

  private final String loggerName;
  private final transient LogOutput output;
  private transient volatile Threshold threshold;

  NodeLogger(String name, Threshold threshold, LogOutput output) {
    loggerName = name;
    this.output = output;
    this.threshold = threshold;
  }

  @Override
  public String getName() {
    return loggerName;
  }

  void setThreshold(Threshold newThreshold) {
    threshold = newThreshold;
  }

  @Override
  public boolean isTraceEnabled() {
    return threshold.isEnabled(Level.TRACE);
  }

  @Override
  public boolean isDebugEnabled() {
    return threshold.isEnabled(Level.DEBUG);
  }

  @Override
  public boolean isInfoEnabled() {
    return threshold.isEnabled(Level.INFO);
  }

  @Override
  public boolean isWarnEnabled() {
    return threshold.isEnabled(Level.WARN);
  }

  @Override
  public boolean isErrorEnabled() {
    return threshold.isEnabled(Level.ERROR);
  }

  @Override
  protected @Nullable String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String message,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    String text =
        arguments == null ? message : MessageFormatter.basicArrayFormat(message, arguments);
    output.write(
        level,
        loggerName,
        Printable.line(String.valueOf(text), MAX_MESSAGE_LENGTH),
        Optional.ofNullable(cause)
            .map(failure -> PrintableFailure.of(failure, MAX_MESSAGE_LENGTH)));
  }
}
