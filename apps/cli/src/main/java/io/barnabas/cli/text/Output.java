package io.barnabas.cli.text;

import io.barnabas.admin.json.Json;
import io.barnabas.world.Printable;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Standard output, buffered: for a person or, as JSON, for a program. Not for several threads. */
public final class Output {
  private static final int BUFFER_BYTES = 1 << 16;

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
  }

  /** Whether a program reads the output. */
  public boolean isJson() {
    return isJson;
  }

  /** Prints a line or a {@link Table}, for people or programs. Control characters are escaped. */
  public void line(Object line) {
    String text = line.toString();
    out.print(line instanceof Table ? Printable.lines(text) : Printable.line(text));
    out.print('\n');
  }

  /** Prints a value as a line of JSON. */
  public void json(@Nullable Object value) {
    line(Json.of(value));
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
    return !out.checkError();
  }
}
