package io.barnabas.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.reports.json.Json;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.event.Level;

/** Writes log events as JSON objects in UTF-8, one per line. Thread-safe. */
public final class JsonLog implements LogOutput {
  /**
   * One log event as a JSON object. Programs parse the component names as keys, so they must not be
   * renamed.
   */
  public record Line(
      String timestamp,
      Level level,
      String logger,
      String thread,
      String message,
      @Json.OmitEmpty Optional<String> exception) {}

  private final PrintStream target;
  private final Clock clock;

  public JsonLog(PrintStream target, Clock clock) {
    this.target = target;
    this.clock = clock;
  }

  @Override
  public void write(Level level, String logger, String message, Optional<Throwable> cause) {
    Line line =
        new Line(
            Instant.ofEpochMilli(clock.wallTimeMillis()).toString(),
            level,
            logger,
            Thread.currentThread().getName(),
            message,
            cause.map(JsonLog::stackTrace));
    // The stream does not interleave the bytes of one call with those of other threads.
    target.writeBytes((Json.of(line) + "\n").getBytes(UTF_8));
    target.flush();
  }

  private static String stackTrace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString().stripTrailing();
  }

  /** A stream that logs each of its lines as an event, for code that prints without a logger. */
  public PrintStream asStream(Level level, String logger) {
    return new PrintStream(new Lines(level, logger), false, UTF_8);
  }

  /**
   * An output stream that buffers bytes and logs each complete line as an event. It needs no lock,
   * because the enclosing PrintStream serializes writes.
   */
  private final class Lines extends OutputStream {
    private static final int MAX_LINE_BYTES = 4 * NodeLogger.MAX_MESSAGE_LENGTH;

    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Level level;
    private final String logger;

    Lines(Level level, String logger) {
      this.level = level;
      this.logger = logger;
    }

    @Override
    public void write(int value) {
      if (value == '\n') {
        String text = Printable.line(line.toString(UTF_8), NodeLogger.MAX_MESSAGE_LENGTH);
        line.reset();
        JsonLog.this.write(level, logger, text, Optional.empty());
      } else if (line.size() < MAX_LINE_BYTES) {
        line.write(value);
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      for (int i = offset; i < offset + length; i++) {
        write(bytes[i]);
      }
    }
  }
}
