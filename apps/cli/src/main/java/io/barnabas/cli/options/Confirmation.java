package io.barnabas.cli.options;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.changes.Effect;
import io.barnabas.cli.text.Output;
import io.barnabas.console.metrics.ProcessFiles;
import io.barnabas.world.real.RealWorld;
import java.io.Console;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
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

  /** What a command shows before it asks: the sentences on the losses, and their effect. */
  public interface Preview {
    List<String> losses();

    Effect effect();
  }

  /** A preview that consists of nothing but its sentences and its effect. */
  public record Losses(List<String> losses, Effect effect) implements Preview {}

  /**
   * Prints what would be lost and asks for confirmation, unless nothing would be. After a yes, it
   * computes the preview again, because the user may have taken any time to answer. Call it only if
   * {@link #isNeeded} is true.
   *
   * @return the preview that the user saw
   * @throws AdminException if the user does not answer yes, or the effect has become worse
   */
  public <P extends Preview> P ask(Output out, Supplier<P> preview) {
    P shown = preview.get();
    if (!shown.losses().isEmpty()) {
      confirm(out, shown.losses(), shown.effect(), () -> preview.get().effect());
    }
    return shown;
  }

  private static void confirm(
      Output out, List<String> losses, Effect shown, Supplier<Effect> again) {
    losses.forEach(out::line);
    out.flush();
    String answer = terminal().orElseThrow().readLine("This cannot be undone. Continue? [y/N] ");
    if (answer == null || !Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT))) {
      throw new AdminException("Nothing was changed.");
    }
    again.get().requireCoveredBy(shown);
  }

  /**
   * Asks for confirmation with a fixed warning if the command runs interactively. It is for
   * commands that cannot count the lost records in advance.
   */
  public void askIfNeeded(Output out, String loss) {
    askIfNeeded(out, loss, Effect.NONE, () -> Effect.NONE);
  }

  /**
   * Asks for confirmation of a preview that the command has already printed, if the command runs
   * interactively.
   *
   * @param again computes the effect again after a yes
   */
  public void askIfNeeded(Output out, String loss, Effect shown, Supplier<Effect> again) {
    if (isNeeded(out)) {
      confirm(out, List.of(loss), shown, again);
    }
  }
}
