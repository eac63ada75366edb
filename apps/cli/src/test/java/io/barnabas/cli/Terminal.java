package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Clock;
import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Runs commands in this JVM.
 *
 * @param options added to each command, such as the cluster's address
 */
record Terminal(String options) {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** The end of a command. */
  record Result(int exitCode, String output, String errors) {}

  /** Runs a command. Its arguments have no spaces. */
  Result run(String command) {
    PrintStream usualOut = System.out;
    PrintStream usualErr = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    try {
      int exitCode = Commands.run((command + " " + options).split(" ", -1));
      return new Result(
          exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    } finally {
      System.setOut(usualOut);
      System.setErr(usualErr);
    }
  }

  /** The output of a command that must succeed. */
  String output(String command) {
    Result result = run(command);
    assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
    return result.output();
  }

  /** The errors of a command that must end with this code. */
  String errors(int exitCode, String command) {
    Result result = run(command);
    assertThat(result.exitCode()).as("%s: %s", command, result).isEqualTo(exitCode);
    return result.errors();
  }

  /** Asks until the cluster is in the wanted state. Each question waits for its answer. */
  void await(String command, Predicate<String> wanted) {
    Clock clock = RealWorld.create().clock();
    long beganNanos = clock.nanoTime();
    for (Result result = run(command); !wanted.test(result.output()); result = run(command)) {
      assertThat(Duration.ofNanos(clock.nanoTime() - beganNanos))
          .as("%s: %s", command, result)
          .isLessThan(PATIENCE);
    }
  }
}
