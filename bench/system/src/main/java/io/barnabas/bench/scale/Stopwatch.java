package io.barnabas.bench.scale;

import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Times the steps on one cluster. A step that fails or takes too long gets a figure that says so
 * instead of its times, and the next steps still run.
 *
 * @param prefix begins the name of each figure
 */
record Stopwatch(ContenderTurn turn, String prefix, List<BrokerProcess> nodes) {
  private static final int LIMIT_SECONDS = 60;

  /** A command has also done its work if it has found problems, or cannot rule them out. */
  private static final Set<Integer> EXIT_CODES_OF_RESULTS = Set.of(0, 3, 4);

  /** Work that ends when its thread is interrupted. */
  interface Step {
    void run() throws Exception;
  }

  /** Times a step that later ones depend on, however long it takes. */
  void prepare(String name, Step step) throws Exception {
    double cpuBeforeSeconds = cpuSeconds();
    long beganNanos = System.nanoTime();
    step.run();
    turn.add(prefix + name + ", s", (System.nanoTime() - beganNanos) / 1e9);
    turn.add(prefix + name + ", CPU s", cpuSeconds() - cpuBeforeSeconds);
  }

  void time(String name, Step step) throws Exception {
    try {
      prepare(name, () -> runWithinLimit(step));
    } catch (TimeoutException _) {
      turn.add(prefix + name + ", given up after s", LIMIT_SECONDS);
    } catch (ExecutionException e) {
      System.err.println(name + ": " + e.getCause());
      turn.add(prefix + name + ", failures", 1);
    }
  }

  private static void runWithinLimit(Step step)
      throws InterruptedException, ExecutionException, TimeoutException {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          step.run();
          return true;
        });
    Thread thread = Thread.ofVirtual().start(task);
    try {
      task.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } finally {
      thread.interrupt();
      thread.join();
    }
  }

  /** Times a command, which runs in the turn's directory, and returns the file with its output. */
  Path command(String line) throws Exception {
    List<String> command = new ArrayList<>(List.of(turn.launcher().toAbsolutePath().toString()));
    command.addAll(List.of(line.split(" ", -1)));
    command.addAll(List.of("-b", nodes.getFirst().bootstrapServers()));
    Path output = turn.directory().resolve("command.out");
    Path errors = turn.directory().resolve("command.err");
    time(
        line,
        () -> {
          Process process =
              new ProcessBuilder(command)
                  .directory(turn.directory().toFile())
                  .redirectOutput(output.toFile())
                  .redirectError(errors.toFile())
                  .start();
          try {
            process.getOutputStream().close();
            if (!EXIT_CODES_OF_RESULTS.contains(process.waitFor())) {
              throw new IOException(Files.readString(errors));
            }
          } finally {
            Process _ = process.destroyForcibly().onExit().join();
          }
        });
    return output;
  }

  /** Times the requests of a page, one after the other. */
  void page(String name, URI base, String... paths) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      time(
          name,
          () -> {
            for (String path : paths) {
              var response =
                  client.send(
                      HttpRequest.newBuilder(base.resolve(path)).build(),
                      HttpResponse.BodyHandlers.ofString());
              if (response.statusCode() != 200) {
                throw new IOException(path + ": " + response.statusCode() + " " + response.body());
              }
            }
          });
    }
  }

  /** The processor time of all nodes and commands so far, also of those that have ended. */
  private double cpuSeconds() throws IOException {
    List<Long> pids =
        nodes.stream().filter(BrokerProcess::isAlive).map(BrokerProcess::pid).toList();
    return ProcessUsage.cpuSeconds(pids) + ProcessUsage.cpuSecondsOfEndedChildren();
  }
}
