package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.config.ConfigResource;

/** The result of draining brokers: they have no replicas and are cordoned, but keep running. */
public record BrokerDrain(List<Integer> nodes, int movedPartitions) {
  private static final long PAUSE_MS = 500;

  public BrokerDrain {
    nodes = List.copyOf(nodes);
  }

  /** Whether brokers may be stopped for good, with a sentence for each reason why not. */
  public record Readiness(List<Integer> nodes, boolean isReady, List<String> reasons) {}

  /**
   * Cordons the brokers, and moves their replicas to other brokers. It is safe to run again after
   * an interruption.
   */
  public static BrokerDrain run(MoveExecutor executor, List<Integer> ids) {
    Admin admin = executor.admin();
    BalanceInput before = executor.readBalanceInput();
    ids.forEach(id -> requireSpareBrokers(before, id, ids));
    ids.forEach(id -> cordon(admin, id));
    int moved = 0;
    for (int id : ids) {
      moved += moveReplicasOff(executor, executor.readBalanceInput(), id, ids);
    }
    ids.forEach(id -> requireNoHiddenReplicas(executor, id));
    return new BrokerDrain(ids, moved);
  }

  /**
   * Throws if too few brokers would remain to take over the replicas of broker {@code id}. It only
   * plans, and changes nothing.
   */
  static void requireSpareBrokers(BalanceInput input, int id, List<Integer> leaving) {
    var _ = planner(id, leaving).apply(input);
  }

  /**
   * Cordons all data directories of a broker, so that it gets no new replicas. Does nothing if the
   * broker is not running.
   */
  static void cordon(Admin admin, int id) {
    if (Brokers.isRunning(admin, id)) {
      ResourceSettings.ofNode(admin, ConfigResource.Type.BROKER, id)
          .alter(admin, Map.of(UnregisterBroker.CORDONED_LOG_DIRS, "*"), List.of());
    }
  }

  /**
   * Refuses if the cluster metadata assigns a broker more replicas than this user sees on it. The
   * two numbers may come from different brokers, so a difference counts only if it lasts.
   */
  static void requireNoHiddenReplicas(MoveExecutor executor, int id) {
    long hidden = assignedReplicaCount(executor.reports(), id);
    for (long waitedMs = 0; hidden > 0; waitedMs += PAUSE_MS) {
      if (waitedMs > Brokers.METADATA_LAG_MS) {
        throw new AdminException(hiddenReplicasMessage(id, hidden));
      }
      Blocking.sleep(PAUSE_MS);
      hidden =
          assignedReplicaCount(executor.reports(), id) - executor.readBalanceInput().replicasOn(id);
    }
  }

  /**
   * Returns how many replicas the newest metadata assigns to a broker, including those of topics
   * that the ACLs hide from the user. Returns 0 for Apache Kafka, which has no such report.
   */
  private static long assignedReplicaCount(Reports reports, int id) {
    Responses<NodeReport> responses = reports.askAll(new NodeQuery());
    if (responses.byNode().isEmpty()
        && responses.missing().stream().anyMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
      return 0;
    }
    NodeReport newest = responses.highest(it -> it.cluster().metadataVersion()).getValue();
    return newest.cluster().assignments().stream()
        .filter(it -> it.node() == id)
        .mapToLong(NodeReport.Assignment::replicas)
        .sum();
  }

  private static String hiddenReplicasMessage(int id, long count) {
    return ("Node %s has %s of topics that you may not describe. Run the command as a user with"
            + " Describe on all topics.")
        .formatted(id, Amounts.count(count, "replica"));
  }

  /**
   * Moves a broker's replicas to brokers that are not leaving.
   *
   * @return how many partitions the first plan had
   */
  static int moveReplicasOff(
      MoveExecutor executor, BalanceInput input, int id, List<Integer> leaving) {
    Function<BalanceInput, List<Move>> planner = planner(id, leaving);
    List<Move> moves = planner.apply(input);
    executor
        .progress()
        .accept(
            "%s to be copied to other brokers."
                .formatted(Amounts.countIs(moves.size(), "partition")));
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.REMOVAL_REQUESTED, id),
            planner,
            (_, way) -> way.replicas().contains(id)),
        new MoveExecutor.Round(moves, input.moving()));
    return moves.size();
  }

  private static Function<BalanceInput, List<Move>> planner(int id, List<Integer> leaving) {
    return now -> new ReplicaPlan(now.brokers(), now.partitions()).movesToEmptyBroker(id, leaving);
  }

  /**
   * Checks whether the brokers are drained: each has no replicas, and is cordoned if it is running.
   */
  public static Readiness check(Admin admin, Reports reports, List<Integer> ids) {
    Map<Integer, Map<String, LogDirDescription>> running = Brokers.logDirs(admin);
    BalanceInput input = BalanceInput.read(admin, reports);
    List<String> reasons = new ArrayList<>();
    for (int id : ids) {
      long replicas = input.replicasOn(id);
      long assigned = assignedReplicaCount(reports, id);
      if (replicas > 0) {
        reasons.add("Node %s has %s.".formatted(id, Amounts.count(replicas, "replica")));
      } else if (assigned > 0) {
        reasons.add(hiddenReplicasMessage(id, assigned));
      } else if (running.getOrDefault(id, Map.of()).values().stream()
          .anyMatch(each -> each.error() == null && !each.isCordoned())) {
        reasons.add("Node %s is not cordoned, so it may get new replicas.".formatted(id));
      }
    }
    return new Readiness(ids, reasons.isEmpty(), List.copyOf(reasons));
  }
}
