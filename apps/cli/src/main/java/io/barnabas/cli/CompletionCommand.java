package io.barnabas.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code barnabas completion}. */
@Command(
    name = "completion",
    description = {
      "Print a script by which bash completes commands and options.",
      "Use it with: source <(./barnabas completion)"
    })
final class CompletionCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    System.out.print(Commands.completion());
    System.out.flush();
    return 0;
  }
}
