package io.barnabas.cli;

import io.barnabas.cli.options.HelpOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code barnabas completion}. */
@Command(
    name = "completion",
    description = {
      "Print a script by which bash completes commands and options.",
      "Use it with: source <(./barnabas completion)"
    })
final class CompletionCommand implements Callable<Integer> {
  @SuppressWarnings("unused") // The parser acts on it.
  @Mixin
  private HelpOption help = new HelpOption();

  @Override
  public Integer call() {
    System.out.print(Commands.completion());
    System.out.flush();
    return 0;
  }
}
