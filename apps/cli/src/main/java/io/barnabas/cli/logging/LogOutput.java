package io.barnabas.cli.logging;

import java.util.Optional;
import org.slf4j.event.Level;

/** Formats log events and writes them. */
public interface LogOutput {
  /** Writes one event. Its message and the messages of its cause are already escaped. */
  void write(Level level, String logger, String message, Optional<Throwable> cause);
}
