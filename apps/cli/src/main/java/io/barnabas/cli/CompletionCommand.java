package io.barnabas.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
    name = "completion",
    description = {
      "Print a bash completion script for all commands and options.",
      "Use it with: source <(./barnabas completion)"
    })
final class CompletionCommand implements Callable<Integer> {
  @Override
  public Integer call() {
    System.out.print(Commands.bashCompletionScript());
    System.out.flush();
    return 0;
  }
}
