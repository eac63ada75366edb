package io.barnabas.clusters.simulation.verdict;

import io.barnabas.admin.changes.LossAcceptance;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.cluster.RecordLosses;
import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.admin.explain.group.GroupProblem;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.log.settings.LogDeclarations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** Runs {@code cluster status} and {@code explain cluster}, and demands a verdict of them. */
public final class Verdicts {
  private static final int PAUSE_MS = 400;

  /** Beyond each window in which past failures count, also after jumps of single clocks. */
  public static final long LATER_MS = TimeUnit.HOURS.toMillis(4);

  /** These recall past failures for some minutes. */
  private static final Set<String> OF_THE_PAST =
      Set.of(
          ClusterCause.NODE_FLAPPING.name(),
          ClusterCause.CONTROLLER_FLAPPING.name(),
          GroupProblem.KEEPS_REBALANCING.name());

  /** These are true of groups whose consumers have ended. */
  private static final Set<String> OF_ENDED_CLIENTS =
      Set.of(GroupProblem.NO_MEMBERS.name(), GroupProblem.OFFSET_OUT_OF_RANGE.name());

  /** What both commands say at one time. */
  record Look(ClusterHealth status, Explanation explanation) {
    /** Without those that say nothing about the present cluster. */
    List<Finding> warnings() {
      return explanation.findings().stream()
          .filter(it -> it.isProblem() && !it.what().contains(LogDeclarations.JOURNAL_FILES.duty()))
          .filter(it -> !OF_THE_PAST.contains(it.cause()) && !OF_ENDED_CLIENTS.contains(it.cause()))
          .toList();
    }

    /** A simulated disk is too small for a whole journal, and the node rightly says so. */
    boolean hasHealthyStatus() {
      return status.isHealthy()
          || (toDo().equals(List.of(LogDeclarations.JOURNAL_FILES.remedy()))
              && status.failingTasks().stream()
                  .allMatch(it -> it.task().name().equals(LogDeclarations.JOURNAL_FILES.name())));
    }

    /** Without the advice to give topics more replicas, which a healthy cluster gets too. */
    private List<String> toDo() {
      return status.toDo().stream().filter(it -> !it.contains("topics replicas")).toList();
    }

    boolean isQuiet() {
      return hasHealthyStatus() && explainsNothing();
    }

    /** Whether it is quiet, but needs more time to judge a group. */
    boolean isTooEarly() {
      return hasHealthyStatus()
          && warnings().isEmpty()
          && explanation.verdict() == Verdict.CANNOT_TELL
          && explanation.unknowns().stream()
              .allMatch(it -> it.reason() == Unknown.Reason.NO_HISTORY);
    }

    boolean recallsFailures() {
      return explanation.findings().stream()
          .anyMatch(it -> it.isProblem() && OF_THE_PAST.contains(it.cause()));
    }

    boolean explainsNothing() {
      return warnings().isEmpty() && explanation.verdict() != Verdict.CANNOT_TELL;
    }

    @Override
    public String toString() {
      return "status is %s %s; explain says %s %s %s"
          .formatted(
              status.isHealthy() ? "healthy" : "not healthy",
              status.toDo(),
              explanation.verdict(),
              explanation.findings().stream().filter(Finding::isProblem).toList(),
              explanation.unknowns());
    }
  }

  private final ClusterRun run;
  private final Tools tools;

  public Verdicts(ClusterRun run, Tools tools) {
    this.run = run;
    this.tools = tools;
  }

  /** Asks any node. Empty if a command fails, which is no verdict. */
  Optional<Look> look() {
    return look(run.anyOf(run.nodes().ids()));
  }

  /** Asks one node after the other until there is a verdict, as a worried operator does. */
  private Optional<Look> lookAround() {
    List<Integer> ids = new ArrayList<>(run.nodes().running());
    Collections.rotate(ids, run.below(run.nodes().ids().size()));
    return ids.stream().map(this::look).flatMap(Optional::stream).findFirst();
  }

  private Optional<Look> look(int node) {
    return tools.attempt(reports -> {
      try (NodeProbe probe = tools.probe(node)) {
        // explain begins by reading the status, so one reading serves both.
        ClusterHealth status = ClusterHealth.read(probe);
        status.unacceptedLosses().forEach(it -> requireAllowed(it.id(), it.sentence()));
        return new Look(status, ClusterExplainer.cluster(status, tools.admin(), reports));
      }
    });
  }

  /** Fails if a node reports a loss in a topic that must keep all its acknowledged records. */
  private void requireAllowed(TopicPartition partition, String reason) {
    if (!run.mayLack(partition.topic())) {
      throw new AssertionError(
          "a loss is reported that the model does not allow: %s: %s".formatted(partition, reason));
    }
  }

  /** Runs {@code cluster accept-loss} for the losses in a status. */
  void acceptLosses(Look look) {
    List<TopicPartition> partitions =
        look.status().unacceptedLosses().stream().map(RecordLosses.OnNode::id).distinct().toList();
    if (partitions.isEmpty()) {
      return;
    }
    int accepted =
        tools
            .attempt(reports -> LossAcceptance.preview(reports, partitions).accept())
            .map(outcome -> outcome.accepted().size())
            .orElse(0);
    run.count("losses accepted", accepted);
  }

  /**
   * Fails if either command is content twice while a trouble lasts. One look could fall between two
   * troubles.
   *
   * @param lasts whether the trouble has gone on without a break
   */
  public void requireAlarm(String trouble, BooleanSupplier lasts) {
    Optional<Look> first = lookAround();
    run.count("alarms demanded of a verdict", first.isPresent() ? 1 : 0);
    if (first.filter(it -> it.hasHealthyStatus() || it.explainsNothing()).isEmpty()) {
      return;
    }
    run.sleep(PAUSE_MS);
    Optional<Look> again =
        lookAround()
            .filter(it ->
                (it.hasHealthyStatus() && first.get().hasHealthyStatus())
                    || (it.explainsNothing() && first.get().explainsNothing()));
    run.sleep(PAUSE_MS);
    if (again.isPresent() && lasts.getAsBoolean()) {
      throw new AssertionError("healthy although %s: %s".formatted(trouble, again.get()));
    }
  }

  /** Waits for a warning of {@code explain}, which also covers mirrors and groups. */
  public void awaitWarning(String trouble, Cause cause) {
    await("a warning because " + trouble, it -> it.explanation().has(cause));
  }

  /**
   * Waits until neither command warns, and accepts the reported losses meanwhile. Moves all clocks
   * on if they recall past failures, or if a clock's jump has made a last commit minutes old: its
   * group may just commit rarely.
   */
  public void awaitQuiet() {
    boolean hasJumped = run.nodes().hasInjected(Fault.CLOCK_JUMP);
    Look first = await("no warning is left", it -> it.isQuiet() || (hasJumped && it.isTooEarly()));
    if (first.recallsFailures() || !first.isQuiet()) {
      skip(LATER_MS);
      await("no warning is left", it -> it.isQuiet() && !it.recallsFailures());
    }
  }

  /** Moves the wall clocks of all machines on. */
  void skip(long ms) {
    run.nodes().ids().forEach(id -> run.nodes().injected(Fault.CLOCK_JUMP, id));
    run.world().jumpWallClock(ms);
  }

  private Look await(String what, Predicate<Look> condition) {
    List<Look> looks = new ArrayList<>();
    run.await(
        what,
        () -> {
          Optional<Look> look = look();
          look.ifPresent(looks::add);
          boolean holds = look.filter(condition).isPresent();
          if (!holds) {
            look.ifPresent(this::acceptLosses);
          }
          run.sleep(holds ? 0 : 2 * PAUSE_MS);
          return holds;
        },
        () -> looks.isEmpty() ? "the commands fail" : looks.getLast().toString());
    return looks.getLast();
  }
}
