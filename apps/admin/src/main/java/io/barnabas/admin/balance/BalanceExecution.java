package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.balance.MoveExecutor.Round;
import io.barnabas.admin.balance.ReassignmentClient.Assignment;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Executes a reassignment plan from this process, a few partitions at a time, for clusters that
 * have no balancer. An instance is used once, by one thread.
 */
final class BalanceExecution {
  /** The number of polls between two progress lines about the copied bytes. */
  private static final int POLLS_PER_PROGRESS_LINE = 8;

  /**
   * The number of polls (one minute) for which a move waits for its partition to get a leader. A
   * broker's restart takes less time.
   */
  private static final long MAX_LEADERLESS_POLLS = 60_000 / ReassignmentClient.PAUSE_MS;

  /**
   * The number of polls (ten seconds) for which a broker's metadata may still lack a new partition
   * or a completed reassignment.
   */
  private static final long METADATA_LAG_POLLS = 10_000 / ReassignmentClient.PAUSE_MS;

  private final ReassignmentClient cluster;
  private final Throttle throttle;
  private final Consumer<String> progress;

  /** The target replicas of each reassignment that has begun, and has not completed. */
  private final Map<TopicPartition, List<Integer>> incomplete = new LinkedHashMap<>();

  /** The partitions that were not found when their move was to begin. */
  private final List<TopicPartition> unknown = new ArrayList<>();

  private int done;

  /**
   * Prepares an execution.
   *
   * @param progress receives each progress line
   */
  BalanceExecution(ReassignmentClient cluster, Throttle throttle, Consumer<String> progress) {
    this.cluster = cluster;
    this.throttle = throttle;
    this.progress = progress;
  }

  /** Returns the replicas that a partition will have once the reassignment completes. */
  static List<Integer> targetReplicas(PartitionReassignment reassignment) {
    return reassignment.replicas().stream()
        .filter(id -> !reassignment.removingReplicas().contains(id))
        .toList();
  }

  /**
   * Creates an execution that sends its requests through an admin client.
   *
   * @param bytesPerSecond the replication throttle of each broker; 0 for no limit
   */
  static BalanceExecution of(Admin admin, long bytesPerSecond, Consumer<String> progress) {
    ReassignmentClient cluster = new AdminReassignmentClient(admin);
    return new BalanceExecution(cluster, new Throttle(cluster, bytesPerSecond), progress);
  }

  /**
   * Waits for the moves that are under way, carries out the new moves, and removes the throttle.
   *
   * @param concerns selects the moves under way that the plan relies on
   * @throws AdminException if a move is cancelled, or its partition or leader is missing
   */
  void move(Round plan, BiPredicate<TopicPartition, PartitionReassignment> concerns, int atOnce) {
    List<Throttle.Copying> underWay =
        plan.underWay().entrySet().stream().map(e -> copying(e.getKey(), e.getValue())).toList();
    List<Move> left;
    try {
      left = awaitAndMove(plan, underWay, concerns, atOnce);
      removeThrottle(underWay);
    } catch (RuntimeException e) {
      removeThrottleUnlessMoving(plan, underWay);
      throw e;
    }
    if (!incomplete.isEmpty()) {
      throw new AdminException(
          ("The move of %s was cancelled or replaced, or a new replica has left the ISR."
                  + " To go on, run the command again.")
              .formatted(incomplete.keySet().iterator().next()));
    } else if (!unknown.isEmpty()) {
      throw new AdminException(
          "%s was not found: its topic may have been deleted. To go on, run the command again."
              .formatted(unknown.getFirst()));
    } else if (!left.isEmpty()) {
      throw new AdminException(
          "%s has no leader, so it was not moved. Start its brokers, and run the command again."
              .formatted(left.getFirst().id()));
    }
  }

  /** Returns the moves that were left out because their partitions have no leader. */
  private List<Move> awaitAndMove(
      Round plan,
      List<Throttle.Copying> underWay,
      BiPredicate<TopicPartition, PartitionReassignment> concerns,
      int atOnce) {
    plan.underWay().forEach((id, reassignment) -> incomplete.put(id, targetReplicas(reassignment)));
    throttle.add(underWay);
    awaitReassignments(underWay, underWay.size());
    plan.underWay().entrySet().stream()
        .filter(e -> !concerns.test(e.getKey(), e.getValue()))
        .forEach(e -> incomplete.remove(e.getKey()));
    done = 0;
    List<Move> left = moveThoseWithLeaders(plan.moves(), atOnce);
    for (int polls = 0; polls < MAX_LEADERLESS_POLLS && !left.isEmpty() && isPlanValid(); polls++) {
      if (polls == 0) {
        progress.accept("Waiting for a leader of %s.".formatted(left.getFirst().id()));
      }
      cluster.sleepBetweenPolls();
      if (!findPartitionsWithLeader(left).isEmpty()) {
        left = moveThoseWithLeaders(left, atOnce);
      }
    }
    return left;
  }

  /**
   * Cleans up after a failed request. Moves that still run keep their limit. The request itself may
   * have begun some, so only the controller knows them all.
   */
  private void removeThrottleUnlessMoving(Round plan, List<Throttle.Copying> underWay) {
    if (throttle.brokers().isEmpty()) {
      return;
    }
    Set<TopicPartition> ids = new HashSet<>(plan.underWay().keySet());
    plan.moves().forEach(move -> ids.add(move.id()));
    String reason = "Moves are still under way.";
    try {
      if (cluster.ongoingReassignments(ids).isEmpty()) {
        removeThrottle(underWay);
        return;
      }
    } catch (RuntimeException e) {
      reason = ErrorMessages.of(e);
    }
    progress.accept(
        ("The throttle may still be set. %s When all moves have ended, run"
                + " 'barnabas cluster config unset %s --node NODE' for each of these nodes: %s.")
            .formatted(
                reason,
                String.join(" ", Throttle.RATES),
                throttle.brokers().stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "))));
  }

  private void removeThrottle(List<Throttle.Copying> underWay) {
    for (int id : throttle.remove(underWay)) {
      progress.accept(
          ("Node %s is fenced, and may keep a throttle. If it returns, run"
                  + " 'barnabas cluster config unset %s --node %s'.")
              .formatted(id, String.join(" ", Throttle.RATES), id));
    }
  }

  /**
   * Moves the partitions that have a leader, and returns the moves of those that have none. Without
   * a leader nothing is copied, and an unclean election would choose the new, empty replica.
   */
  private List<Move> moveThoseWithLeaders(List<Move> moves, int atOnce) {
    int of = done + moves.size();
    List<Move> leaderless = new ArrayList<>();
    for (int from = 0; from < moves.size() && isPlanValid(); from += atOnce) {
      List<Move> next = moves.subList(from, Math.min(moves.size(), from + atOnce));
      Set<TopicPartition> led = findPartitionsWithLeader(next);
      next.stream().filter(move -> !led.contains(move.id())).forEach(leaderless::add);
      if (!led.isEmpty() && isPlanValid()) {
        moveTogether(next.stream().filter(move -> led.contains(move.id())).toList(), of);
      }
    }
    return leaderless;
  }

  private boolean isPlanValid() {
    return incomplete.isEmpty() && unknown.isEmpty();
  }

  /**
   * Returns the partitions of these moves that have a leader, and records those that the cluster
   * does not have as unknown.
   */
  private Set<TopicPartition> findPartitionsWithLeader(List<Move> moves) {
    Set<TopicPartition> ids = moves.stream().map(Move::id).collect(Collectors.toSet());
    Map<TopicPartition, Assignment> now = awaitAssignments(ids);
    moves.stream().map(Move::id).filter(id -> !now.containsKey(id)).forEach(unknown::add);
    return now.entrySet().stream()
        .filter(each -> each.getValue().hasLeader())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the current assignments of the partitions. Retries for up to ten seconds while a
   * partition is missing, because it may be too new for the responding broker's metadata rather
   * than deleted.
   */
  private Map<TopicPartition, Assignment> awaitAssignments(Set<TopicPartition> ids) {
    Map<TopicPartition, Assignment> found = new HashMap<>();
    for (int polls = 0; polls <= METADATA_LAG_POLLS && found.size() < ids.size(); polls++) {
      if (polls > 0) {
        cluster.sleepBetweenPolls();
      }
      found.putAll(cluster.assignments(ids));
    }
    return found;
  }

  private void moveTogether(List<Move> moves, int of) {
    List<Throttle.Copying> copies = moves.stream().map(BalanceExecution::copying).toList();
    throttle.add(copies);
    Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
    moves.forEach(move -> targets.put(move.id(), move.to()));
    cluster.move(targets);
    incomplete.putAll(targets);
    awaitReassignments(copies, of);
    targets.keySet().removeAll(incomplete.keySet());
    if (!targets.isEmpty()) {
      electPreferred(targets.keySet());
    }
  }

  private static Throttle.Copying copying(Move move) {
    return new Throttle.Copying(move.id(), move.from(), move.added());
  }

  private static Throttle.Copying copying(TopicPartition id, PartitionReassignment reassignment) {
    List<Integer> senders = new ArrayList<>(reassignment.replicas());
    senders.removeAll(reassignment.addingReplicas());
    return new Throttle.Copying(id, senders, reassignment.addingReplicas());
  }

  /**
   * Waits until the reassignments have ended, and reports each that completed. A cancelled
   * reassignment also disappears from the controller's list, so completion is checked against the
   * partition's replicas.
   */
  private void awaitReassignments(List<Throttle.Copying> copies, int of) {
    List<Throttle.Copying> waiting = new ArrayList<>(copies);
    Map<TopicPartition, Integer> looksSinceEnd = new HashMap<>();
    for (int look = 1; !waiting.isEmpty(); look++) {
      Set<TopicPartition> ended = new HashSet<>();
      waiting.forEach(copying -> ended.add(copying.id()));
      ended.removeAll(cluster.ongoingReassignments(ended).keySet());
      Map<TopicPartition, Assignment> now = awaitAssignments(ended);
      for (Throttle.Copying copying :
          waiting.stream().filter(it -> ended.contains(it.id())).toList()) {
        Assignment its = now.get(copying.id());
        if (its == null || isComplete(copying, its)) {
          waiting.remove(copying);
          incomplete.remove(copying.id());
          done++;
          String outcome = its == null ? "does not exist any more" : "is reassigned";
          progress.accept("%s %s (%s of %s)".formatted(copying.id(), outcome, done, of));
        } else if (looksSinceEnd.merge(copying.id(), 1, Integer::sum) > METADATA_LAG_POLLS) {
          waiting.remove(copying);
        }
      }
      if (!waiting.isEmpty()) {
        if (look % POLLS_PER_PROGRESS_LINE == 0) {
          reportCopiedBytes(waiting);
        }
        cluster.sleepBetweenPolls();
      }
    }
  }

  /**
   * Returns whether the partition has its target replicas, with all new ones in the ISR. Stale
   * metadata from before a cancellation lists the new replicas too, but not in the ISR.
   */
  private boolean isComplete(Throttle.Copying copying, Assignment now) {
    return now.replicas().equals(Set.copyOf(incomplete.getOrDefault(copying.id(), List.of())))
        && now.isr().containsAll(copying.receivers());
  }

  /**
   * Prints a progress line with the bytes copied so far. The size of a partition's largest replica
   * estimates the final size of a new replica.
   */
  private void reportCopiedBytes(List<Throttle.Copying> waiting) {
    Set<Integer> nodes = new TreeSet<>();
    waiting.forEach(copying -> nodes.addAll(copying.brokers()));
    try {
      nodes.retainAll(cluster.unfencedBrokers());
    } catch (RetriableException e) {
      // The moves go on, so a failed progress report must not end the wait for them.
      progress.accept("The progress is unknown: the brokers could not be listed.");
      return;
    }
    Map<Integer, Map<TopicPartition, Long>> sizes = cluster.sizes(nodes);
    long copied = 0;
    long of = 0;
    for (Throttle.Copying copying : waiting) {
      long whole =
          nodes.stream().mapToLong(node -> size(sizes, node, copying.id())).max().orElse(0);
      of += whole * copying.receivers().size();
      for (int receiver : copying.receivers()) {
        copied += size(sizes, receiver, copying.id());
      }
    }
    progress.accept(
        "%s of %s copied, %s under way"
            .formatted(
                Amounts.bytes(copied),
                Amounts.bytes(of),
                Amounts.count(waiting.size(), "partition")));
  }

  private static long size(
      Map<Integer, Map<TopicPartition, Long>> sizes, int node, TopicPartition id) {
    return sizes.getOrDefault(node, Map.of()).getOrDefault(id, 0L);
  }

  private void electPreferred(Set<TopicPartition> partitions) {
    cluster
        .electPreferred(partitions)
        .forEach((id, reason) ->
            progress.accept(
                "%s is not led by its preferred leader: %s"
                    .formatted(id, ErrorMessages.of(reason))));
  }
}
