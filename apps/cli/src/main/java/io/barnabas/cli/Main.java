package io.barnabas.cli;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.world.real.RealWorld;
import java.util.Locale;
import java.util.Optional;

/**
 * The entry point of the {@code barnabas} command. A plain {@code start} bypasses picocli, because
 * picocli's class files are too old for the AOT cache, and loading them would take longer than
 * starting the node.
 */
public final class Main {
  private static final int FAILURE = 1;

  private Main() {}

  /** Runs a command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // Barnabas never uses the default locale, but libraries format dates and numbers with it.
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
