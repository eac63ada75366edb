package io.barnabas.admin.cluster;

import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.balancer.BalancerReport;
import io.barnabas.reports.balancer.BalancerReport.Absence;
import io.barnabas.reports.balancer.BalancerReport.Maintenance;
import io.barnabas.reports.balancer.BalancerReport.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** The sentences about the balancer, which all commands and pages share. */
public final class BalancerText {
  private static final String PAUSED = "BALANCER_PAUSED";

  private BalancerText() {}

  /**
   * Returns the status lines about the balancer's progress, pause, stall, waits and maintenance.
   * The list is empty if the balancer is idle.
   */
  public static List<String> lines(BalancerView view) {
    List<String> lines = new ArrayList<>();
    progress(view).ifPresent(lines::add);
    if (view.isPaused()) {
      lines.add("The balancer is paused. " + sentence(resumeStep()));
    }
    stall(view).ifPresent(it -> lines.add(describeStall(it) + " " + sentence(remedy(it))));
    view.waiting()
        .ifPresent(wait ->
            lines.add(
                describeWait(view, wait) + remedy(wait).map(it -> " " + sentence(it)).orElse("")));
    describeVoterReplacement(view).ifPresent(lines::add);
    view.maintenance().forEach(each -> lines.add(describeMaintenance(each)));
    return lines;
  }

  /** Returns why the balancer is stalled; empty if it is not stalled, or is merely paused. */
  public static Optional<Reason> stall(BalancerView view) {
    return view.stall().filter(it -> !it.cause().equals(PAUSED));
  }

  public static Optional<String> progress(BalancerView view) {
    return Optional.of(
            "The balancer has %s running and %s queued: %s left to copy%s."
                .formatted(
                    Amounts.count(view.running(), "move"),
                    Amounts.count(view.queued()),
                    Amounts.bytes(view.leftBytes()),
                    timeLeft(view.leftMs())))
        .filter(_ -> view.hasMoves());
  }

  /** Describes the progress of one move, such as {@code 2.0 MiB of 8.0 MiB copied, about 6 s}. */
  public static String progress(BalancerView.Move move) {
    return move.isRunning()
        ? "%s of %s copied%s"
            .formatted(
                Amounts.bytes(move.copiedBytes()),
                Amounts.bytes(move.bytes()),
                timeLeft(move.leftMs()))
        : "queued, %s to copy".formatted(Amounts.bytes(move.bytes()));
  }

  public static String describe(BalancerView.Move move) {
    return "%s moves from %s to %s, because %s: %s."
        .formatted(
            move.id(), ids(move.from()), ids(move.to()), move.reason().text(), progress(move));
  }

  private static String ids(List<Integer> nodes) {
    return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  private static String timeLeft(OptionalLong leftMs) {
    return leftMs.isPresent() ? ", about " + Amounts.duration(leftMs.getAsLong()) : "";
  }

  public static String describeStall(Reason stall) {
    return "The balancer holds still, because %s.".formatted(stall.text());
  }

  /** Describes which work the balancer postpones, why, and for how long. */
  public static String describeWait(BalancerView view, BalancerReport.Wait wait) {
    String what =
        "The balancer waits to %s, because %s.".formatted(wait.work(), wait.reason().text());
    return wait.untilMs().isEmpty()
        ? what
        : "%s It begins in about %s."
            .formatted(what, Amounts.duration(wait.untilMs().getAsLong() - view.timeMs()));
  }

  /**
   * Returns the step by which an operator can end the balancer's wait, or empty if the wait ends by
   * itself.
   */
  public static Optional<Step> remedy(BalancerReport.Wait wait) {
    return switch (wait.reason().cause()) {
      case "SETTLING", "OPERATOR_REASSIGNS" -> Optional.empty();
      case "RACK_MISSING" -> Optional.of(Step.of("Give all brokers a rack."));
      case "RACK_TOO_SMALL" ->
          Optional.of(
              Step.of(
                  "Check the racks' names. To spread the replicas anyway, see the plan.",
                  ShellCommand.of("cluster balance")));
      default -> Optional.of(remedy(wait.reason()));
    };
  }

  public static Optional<String> describeVoterReplacement(BalancerView view) {
    return view.voterReplacement()
        .map(it -> "Node %s replaces the lost voter %s.".formatted(it.chosen(), it.lost()));
  }

  public static String describeMaintenance(Maintenance broker) {
    String state = "Node %s is in maintenance".formatted(broker.node());
    if (broker.leads() == 0) {
      return state + ", and leads no partition.";
    }
    String more = broker.leads() > broker.examples().size() ? ", such as " : ": ";
    return "%s, but still leads %s with no other in-sync replica%s."
        .formatted(
            state,
            Amounts.count(broker.leads(), "partition"),
            broker.examples().isEmpty() ? "" : more + String.join(", ", broker.examples()));
  }

  /**
   * Describes whether and when the balancer replaces the replicas of an absent broker. Returns
   * empty if it will not act.
   */
  public static Optional<String> describeReplicaReplacement(BalancerView view, int node) {
    if (view.maintenanceOf(node).isPresent()) {
      return Optional.of("Node %s is in maintenance, so it keeps its replicas.".formatted(node));
    }
    return view.absent().stream()
        .filter(each -> each.node() == node)
        .findFirst()
        .flatMap(each -> describeReplicaReplacement(view, each));
  }

  private static Optional<String> describeReplicaReplacement(BalancerView view, Absence absence) {
    if (absence.replicas() == 0) {
      return Optional.of("Node %s has no replicas any more.".formatted(absence.node()));
    } else if (absence.replaceAtMs().isEmpty() || view.isPaused()) {
      return Optional.empty();
    }
    String replicas =
        "the %s of node %s".formatted(Amounts.count(absence.replicas(), "replica"), absence.node());
    long inMs = absence.replaceAtMs().getAsLong() - view.timeMs();
    if (inMs > 0) {
      return Optional.of(
          "The balancer begins to replace %s in about %s."
              .formatted(replicas, Amounts.duration(inMs)));
    }
    String doing = view.hasMoves() ? "is replacing" : "is about to replace";
    return Optional.of("The balancer %s %s.".formatted(doing, replicas))
        .filter(_ -> view.stall().isEmpty());
  }

  public static Step resumeStep() {
    return Step.of("Resume it.", ShellCommand.of("cluster balance resume"));
  }

  /** Returns the step by which an operator can end the balancer's stall. */
  public static Step remedy(Reason stall) {
    return switch (stall.cause()) {
      case PAUSED -> resumeStep();
      case "ONLY_PROPOSED" ->
          Step.of("Let it act.", ShellCommand.of("cluster config set", "balancer.mode=on"));
      case "BROKERS_AWAY" ->
          Step.of(
              "Start them, or remove each that is lost for good. " + ClusterAdvice.REMOVAL_NEEDS,
              ShellCommand.of("cluster remove-broker", "NODE"));
      case "UPGRADE_UNDER_WAY" -> Step.of("Finish the rolling upgrade.");
      case "BROKER_AWAITED" ->
          Step.of("See its state.", ShellCommand.of("explain node", stall.node().orElse(0)));
      case "NO_TARGET" -> Step.of("Start it, or add a broker.");
      case "NO_DISK_SPACE" ->
          Step.of(
              "Add a broker, release pins, delete other files, or shorten the retention of the"
                  + " largest topics.",
              ShellCommand.of("cluster disks").flag("--topics"));
      default -> Step.of("See what is wrong.", ShellCommand.of("explain cluster"));
    };
  }

  /** Formats a step as one sentence, with its command in quotes at the end. */
  public static String sentence(Step step) {
    return step.command()
        .map(command -> "%s: '%s'.".formatted(step.text().replaceFirst("\\.$", ""), command))
        .orElse(step.text());
  }
}
