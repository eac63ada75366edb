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
 * The confirmation prompt before a command destroys records, and the {@code --yes} option that
 * skips it. Only a person at a terminal is asked: a script that was started there inherits the
 * terminal, and must not block.
 */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description =
          "Do not ask for confirmation before records are lost. The question is asked"
              + " only at a terminal.")
  private boolean yes;

  /**
   * Returns whether the command must ask for confirmation: it runs interactively at a terminal,
   * without {@code --yes} or {@code --json}.
   */
  public boolean isNeeded(Output out) {
    return !yes
        && !out.isJson()
        && terminal().isPresent()
        && !new ProcessFiles(RealWorld.create().disk()).isInAnotherProcessGroup();
  }

  private static Optional<Console> terminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /**
   * Prints what would be lost and asks for confirmation, unless the list is empty. Call it only if
   * {@link #isNeeded} is true.
   *
   * @throws AdminException if the user does not answer yes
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

  /**
   * Asks for confirmation with a fixed warning if the command runs interactively. It is for
   * commands that cannot count the lost records in advance.
   */
  public void askIfNeeded(Output out, String loss) {
    if (isNeeded(out)) {
      ask(out, List.of(loss));
    }
  }
}
