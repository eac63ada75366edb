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

/** Standard output, buffered: for a person or, as JSON, for a program. Not for several threads. */
public final class Output {
  private static final int BUFFER_BYTES = 1 << 16;

  private final OutputStream target;
  private final PrintStream out;
  private final boolean isJson;
  private final boolean isTerminal = Progress.isOutTerminal();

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

  /** Whether a person watches the output. */
  public boolean isTerminal() {
    return isTerminal;
  }

  public boolean isJson() {
    return isJson;
  }

  /** Prints a line or a {@link Table}, for people or programs. Control characters are escaped. */
  public void line(Object line) {
    String text = line.toString();
    out.print(line instanceof Table ? Printable.lines(text) : Printable.line(text));
    out.print('\n');
  }

  public void json(@Nullable Object value) {
    line(Json.of(value));
  }

  /** Prints a view as JSON for programs, or else a line for people. */
  public void show(Object view, String line) {
    show(view, () -> line(line));
  }

  /** Prints a view as JSON for programs, or else runs the code that prints it for people. */
  public void show(Object view, Runnable forPeople) {
    if (isJson) {
      json(view);
    } else {
      forPeople.run();
    }
  }

  /** Prints rows as JSON for programs, or else their table, or a line if there are none. */
  public void show(List<?> rows, Table table, String ifEmpty) {
    show(rows, () -> line(rows.isEmpty() ? ifEmpty : table));
  }

  /** Tells people at once how far long work is. Programs get nothing. */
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
    // A print stream, such as standard output, keeps its failures to itself.
    return !out.checkError() && !(target instanceof PrintStream printed && printed.checkError());
  }
}
