package io.barnabas.cli.options;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.cli.text.Output;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of commands that can repeat their output. */
public final class WatchOption {
  @Option(
      names = {"-w", "--watch"},
      description = "Repeat the output until Ctrl-C.")
  private boolean isWanted;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "With --watch, the seconds between refreshes; default: 2.")
  private int seconds;

  /**
   * Prints a view once, or with {@code --watch} repeatedly until the process ends or the output is
   * closed. After the first view, an error is printed in place of the view and does not end the
   * command, because nodes may be down only briefly.
   */
  public void run(Output out, Runnable view) {
    if (seconds < 1) {
      throw new InvalidArgumentException("The option --interval must be 1 or more.");
    }
    if (!isWanted) {
      view.run();
      return;
    }
    clearAndPrintHeader(out);
    view.run();
    while (out.flush()) {
      Blocking.sleep(seconds * 1_000L);
      clearAndPrintHeader(out);
      printViewOrError(out, view);
    }
  }

  private void clearAndPrintHeader(Output out) {
    if (!out.isJson()) {
      out.clear();
      out.line(
          "%s, every %s s. Ctrl-C ends it."
              .formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS), seconds));
    }
  }

  private static void printViewOrError(Output out, Runnable view) {
    try {
      view.run();
    } catch (RuntimeException e) {
      String sentence = ErrorMessages.of(e);
      if (out.isJson()) {
        out.json(Map.of("error", sentence));
      } else {
        sentence.lines().forEach(out::line);
      }
    }
  }
}
