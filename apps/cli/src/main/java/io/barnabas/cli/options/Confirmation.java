package io.barnabas.cli.options;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.text.Output;
import io.barnabas.console.metrics.ProcessFiles;
import io.barnabas.world.real.RealWorld;
import java.io.Console;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/**
 * The question before a command destroys records. Only a person at a terminal is asked: a script
 * that was started there inherits the terminal, and must not stop.
 */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "At a terminal: do not ask before records are lost.")
  private boolean yes;

  /** Whether the command must show what is lost, and {@link #ask}. */
  public boolean isNeeded(Output out) {
    return !yes
        && !out.isJson()
        && terminal().isPresent()
        && !new ProcessFiles(RealWorld.create().disk()).isInGroupOfAnother();
  }

  private static Optional<Console> terminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /**
   * Shows the losses, and returns if the person agrees or there are none. Only if {@link
   * #isNeeded}.
   *
   * @throws AdminException for any other answer
   */
  public void ask(Output out, List<String> losses) {
    if (losses.isEmpty()) {
      return;
    }
    losses.forEach(out::line);
    out.flush();
    String answer = terminal().orElseThrow().readLine("This cannot be undone. Continue? [y/N] ");
    if (answer == null || !Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT))) {
      throw new AdminException("Nothing was changed.");
    }
  }

  /** Asks if that is needed, for a command whose loss cannot be counted before. */
  public void askIfNeeded(Output out, String loss) {
    if (isNeeded(out)) {
      ask(out, List.of(loss));
    }
  }
}
