package io.barnabas.chaos.everything;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Checks that {@code cluster status} and {@code explain cluster} are true: not well while a node is
 * dead, starting or frozen, and well in the end.
 */
record VerdictWatch(ClusterProcess cluster, Shell shell, Workload work, Tally tally)
    implements Runnable {
  private static final String EXPLAIN = "explain cluster";
  private static final List<String> COMMANDS = List.of("cluster status", EXPLAIN);
  private static final long PAUSE_MS = 200;
  private static final long REST_PAUSE_MS = 2_000;
  private static final int NOT_WELL = 3;
  private static final String GAP = "\"reason\":\"NO_RESPONSE\"";
  private static final Pattern PROBLEM =
      Pattern.compile("\"cause\":\"(\\w+)\",\"severity\":\"(?:WARNING|ERROR)\"");

  /**
   * These are true after the healing. They recall the faults for some minutes, or name what the run
   * leaves: ended consumers and its small disks.
   */
  private static final Set<String> LASTING =
      Set.of(
          "NODE_FLAPPING",
          "CONTROLLER_FLAPPING",
          "KEEPS_REBALANCING",
          "NO_MEMBERS",
          "DISK_FILLING");

  @Override
  public void run() {
    COMMANDS.forEach(command -> tally.expect(label(command)));
    Set<OptionalLong> judged = new HashSet<>();
    try {
      while (!work.stopped().get()) {
        for (int id : cluster.ids()) {
          OptionalLong outage = cluster.node(id).outage();
          if (outage.isPresent() && judged.add(outage)) {
            judge(COMMANDS.get(judged.size() % COMMANDS.size()), id, outage);
          }
        }
        Thread.sleep(PAUSE_MS);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static String label(String command) {
    return command + " while a node was away";
  }

  /**
   * Only a command that ends before the node is back counts. The first one may come before the
   * cluster can know, so a second one must agree.
   */
  private void judge(String command, int id, OptionalLong outage)
      throws IOException, InterruptedException {
    BrokerProcess node = cluster.node(id);
    boolean isDead = !node.isAlive();
    BooleanSupplier lasts = () -> node.outage().equals(outage) || (isDead && isStarting(node));
    JavaProcess.Result verdict = ask(command);
    if (isWell(command, verdict) && lasts.getAsBoolean()) {
      tally.add(label(command) + ", well at first", 1);
      verdict = ask(command);
    }
    if (lasts.getAsBoolean()) {
      tally.add(label(command), 1);
      if (isWell(command, verdict)) {
        add("%s is well without node %s: %s".formatted(command, id, verdict.output()));
      }
    }
  }

  private JavaProcess.Result ask(String command) throws IOException, InterruptedException {
    return shell.attempt((command + " --json").split(" ", -1));
  }

  /**
   * The lasting warnings alone make explain exit with 3 for most of a run, so they do not count.
   */
  private static boolean isWell(String command, JavaProcess.Result verdict) {
    if (!command.equals(EXPLAIN) || verdict.exitCode() != NOT_WELL) {
      return verdict.exitCode() == 0;
    }
    List<String> causes =
        PROBLEM.matcher(verdict.output()).results().map(each -> each.group(1)).toList();
    return !causes.isEmpty() && LASTING.containsAll(causes) && !verdict.output().contains(GAP);
  }

  private static boolean isStarting(BrokerProcess node) {
    try {
      return !node.isReady();
    } catch (IOException e) {
      // Its output is being renamed for a restart.
      return true;
    }
  }

  /** After the faults. */
  void awaitWell() throws InterruptedException {
    try {
      Until.holds(
          "the cluster calls itself well",
          () -> {
            Thread.sleep(REST_PAUSE_MS);
            shell.run("cluster", "status");
            requireNoWarning();
            return true;
          });
    } catch (IOException e) {
      add(e.getMessage() + ": " + e.getCause());
    }
  }

  private void requireNoWarning() throws IOException, InterruptedException {
    JavaProcess.Result explained = ask(EXPLAIN);
    if (!isWell(EXPLAIN, explained)) {
      throw new IOException(EXPLAIN + " says " + explained.output());
    }
  }

  private void add(String what) {
    work.findings().add(AnomalyKind.FALSE_VERDICT, what);
  }
}
