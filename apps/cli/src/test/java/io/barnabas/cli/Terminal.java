package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs commands in this JVM.
 *
 * @param options added to each command, such as the cluster's address
 */
record Terminal(String options) {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The end of a command. */
  record Result(int exitCode, String output, String errors) {}

  /** Runs a command. Its arguments have no spaces. */
  Result run(String command) {
    return execute(List.of((command + " " + options).split(" ", -1)));
  }

  /** Runs a command with exactly these arguments. */
  static Result execute(List<String> arguments) {
    PrintStream usualOut = System.out;
    PrintStream usualErr = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    try {
      int exitCode = Commands.run(arguments.toArray(String[]::new));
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

  /** Asks until the cluster is in the wanted state. Each try waits for its result. */
  void await(String command, Predicate<String> wanted) {
    awaitResult(command, result -> wanted.test(result.output()));
  }

  /** Asks until a command ends with this code, and its output has all these parts. */
  void await(int exitCode, String command, String... parts) {
    awaitResult(
        command,
        result ->
            result.exitCode() == exitCode && Stream.of(parts).allMatch(result.output()::contains));
  }

  private void awaitResult(String command, Predicate<Result> wanted) {
    Polling polling = new Polling();
    for (Result result = run(command); !wanted.test(result); result = run(command)) {
      polling.pause(command + ": " + result);
    }
  }

  /** The pauses between the looks at a node, which leave it the processor. */
  static final class Polling {
    private final World world = RealWorld.create();
    private final long beganNanos = world.clock().nanoTime();

    /** Fails with this state once the patience is over. */
    void pause(String state) {
      assertThat(Duration.ofNanos(world.clock().nanoTime() - beganNanos))
          .as("%s", state)
          .isLessThan(PATIENCE);
      world.threads().sleep(PAUSE.toNanos());
    }
  }
}
