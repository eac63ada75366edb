package io.barnabas.cli;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.world.real.RealWorld;
import java.util.Locale;
import java.util.Optional;

/**
 * The program's entry. A plain {@code start} runs without the command line library. The library's
 * classes are too old for the AOT cache, and loading them would take longer than starting the node.
 */
public final class Main {
  private static final int FAILURE = 1;

  private Main() {}

  /** Runs a command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // The code itself asks for no locale; libraries write dates and numbers in the default one.
    Locale.setDefault(Locale.ROOT);
    Logging.configure(arguments);
    RealWorld.addCarrier();
    Runtime.getRuntime().exit(run(arguments));
  }

  private static int run(String[] arguments) {
    Optional<StartArguments> start = StartArguments.parse(arguments);
    return start.isPresent() ? start(start.get()) : Commands.run(arguments);
  }

  private static int start(StartArguments arguments) {
    try {
      return ForegroundNode.run(arguments);
    } catch (RuntimeException e) {
      System.err.println(ErrorMessages.of(e));
      return FAILURE;
    }
  }
}
