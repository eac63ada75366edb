package io.barnabas.cli.text;

import io.barnabas.reports.json.Json;
import io.barnabas.world.Printable;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The buffered standard output of a command, as human-readable text or as JSON. Not thread-safe.
 */
public final class Output {
  private static final int BUFFER_BYTES = 1 << 16;

  private final OutputStream target;
  private final PrintStream out;
  private final boolean isJson;
  private final boolean isTerminal = Progress.isOutTerminal();
  private volatile boolean hasPrinted;

  /**
   * Writes to a stream, which the caller closes.
   *
   * @param isJson whether a program reads the output
   */
  public Output(OutputStream stream, boolean isJson) {
    this.out =
        new PrintStream(
            new BufferedOutputStream(stream, BUFFER_BYTES), false, StandardCharsets.UTF_8);
    this.isJson = isJson;
    this.target = stream;
  }

  /** Returns whether standard output is a terminal. */
  public boolean isTerminal() {
    return isTerminal;
  }

  public boolean isJson() {
    return isJson;
  }

  /** Returns whether the output has begun. Any thread may call this. */
  boolean hasPrinted() {
    return hasPrinted;
  }

  /** Prints a line or a {@link Table}, for people or programs. Control characters are escaped. */
  public void line(Object line) {
    String text = line.toString();
    hasPrinted = true;
    out.print(line instanceof Table ? Printable.lines(text) : Printable.line(text));
    out.print('\n');
  }

  public void json(@Nullable Object value) {
    line(Json.of(value));
  }

  /** Prints the view as JSON if {@code --json} was given, and otherwise the given line of text. */
  public void show(Object view, String line) {
    show(view, () -> line(line));
  }

  /**
   * Prints the view as JSON if {@code --json} was given, and otherwise runs the code that prints it
   * as text.
   */
  public void show(Object view, Runnable forPeople) {
    if (isJson) {
      json(view);
    } else {
      forPeople.run();
    }
  }

  /**
   * Prints the rows as JSON if {@code --json} was given. Otherwise it prints the table, or the
   * given line if there are no rows.
   */
  public void show(List<?> rows, Table table, String ifEmpty) {
    show(rows, () -> line(rows.isEmpty() ? ifEmpty : table));
  }

  /** Prints a progress message and flushes it at once. Prints nothing with {@code --json}. */
  public void progress(String line) {
    if (!isJson) {
      line(line);
      out.flush();
    }
  }

  /** Prints a warning to standard error, as JSON if the output is. It is escaped as a line is. */
  public void warn(String sentence) {
    System.err.println(Printable.line(isJson ? Json.of(Map.of("warning", sentence)) : sentence));
  }

  /** Clears the screen, if the output is a terminal. */
  public void clear() {
    if (isTerminal) {
      out.print("\033[H\033[2J");
    }
  }

  /** Writes bytes as they are. A terminal gets them as text with escaped control characters. */
  public void bytes(byte[] bytes) {
    hasPrinted = true;
    if (isTerminal) {
      out.print(Printable.lines(new String(bytes, StandardCharsets.UTF_8)));
    } else {
      out.write(bytes, 0, bytes.length);
    }
  }

  /**
   * Writes out the buffer.
   *
   * @return false if the output is closed
   */
  public boolean flush() {
    // A PrintStream, such as standard output, does not throw on errors, so its error flag must be
    // checked too.
    return !out.checkError() && !(target instanceof PrintStream printed && printed.checkError());
  }
}
