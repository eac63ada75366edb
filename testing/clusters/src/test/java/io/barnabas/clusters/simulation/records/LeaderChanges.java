package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * Changes of the leader while the replicas are at exact offsets. Each needs several faults in a
 * row, which faults at random times almost never produce.
 */
public final class LeaderChanges {
  private static final TopicPartition PARTITION = new TopicPartition(SharedTopic.MAIN, 0);

  /** Longer than a broker's session, and than the lag that removes a follower from the ISR. */
  private static final int STEP_MS = 900;

  /** The leader, and its two in-sync followers in the order in which they would be elected. */
  private record Succession(int first, int second, int third) {
    static Succession of(PartitionImage state) {
      List<Integer> followers =
          state.replicas().stream()
              .filter(id -> id != state.leader() && state.isr().contains(id))
              .toList();
      return new Succession(state.leader(), followers.getFirst(), followers.getLast());
    }
  }

  private final ClusterRun run;
  private final Nodes nodes;

  LeaderChanges(ClusterRun run) {
    this.run = run;
    nodes = run.nodes();
  }

  List<Action> actions() {
    return List.of(
        Action.fault(
            "elect a follower whose high watermark is old",
            4,
            () -> withThreeInSync(this::electWithOldWatermark)),
        Action.fault(
            "change the leader twice before a fetch",
            4,
            () -> withThreeInSync(this::changeLeaderTwice)));
  }

  /**
   * One follower leaves the ISR, so that the high watermark passes its log end. The other follower
   * is elected before it learns of that, and the first one fetches from it and is slow to append.
   */
  private boolean electWithOldWatermark(Succession order) {
    silence(run, order.first(), order.third(), STEP_MS);
    if (!awaitClosely(run, STEP_MS, () -> highWatermark(order.first()) > logEnd(order.third()))) {
      return false;
    }
    silence(run, order.first(), order.second(), STEP_MS);
    nodes.slowDisk(order.third(), 150_000, 250_000, STEP_MS);
    nodes.crash(order.first(), CrashMode.KEEP_ALL, STEP_MS);
    return await(state -> state.leader() == order.second());
  }

  /**
   * The second leader lacks records that the third one has, and appends others that no follower
   * gets. So its log then ends in an epoch of which the third leader has no record.
   */
  private boolean changeLeaderTwice(Succession order) {
    silence(run, order.first(), order.second(), STEP_MS);
    run.sleep(50);
    if (!run.awaitBriefly(STEP_MS / 3, () -> logEnd(order.third()) > logEnd(order.second()))) {
      return false;
    }
    long commonEnd = logEnd(order.second());
    StarvedFollowers.starve(run, order.second(), 2 * STEP_MS);
    nodes.crash(order.first(), CrashMode.KEEP_ALL, STEP_MS / 3);
    if (!await(state -> state.leader() == order.second())
        || !run.awaitBriefly(STEP_MS, () -> logEnd(order.second()) > commonEnd)) {
      return false;
    }
    nodes.crash(order.second(), CrashMode.KEEP_ALL, STEP_MS);
    return await(state -> state.leader() == order.third());
  }

  private boolean withThreeInSync(Predicate<Succession> fault) {
    await(state -> state.leader() >= 0 && state.isr().size() == 3);
    return run.partition(PARTITION)
        .filter(state -> state.leader() >= 0 && state.isr().size() == 3)
        .map(Succession::of)
        .filter(fault)
        .isPresent();
  }

  private boolean await(Predicate<PartitionImage> condition) {
    return awaitClosely(run, STEP_MS, () -> run.partition(PARTITION).filter(condition).isPresent());
  }

  /** Polls every millisecond, because the next fetch would end the moment. */
  static boolean awaitClosely(ClusterRun run, int mostMs, BooleanSupplier condition) {
    for (int waitedMs = 0; waitedMs < mostMs; waitedMs++) {
      if (condition.getAsBoolean()) {
        return true;
      }
      run.sleep(1);
    }
    return false;
  }

  private long highWatermark(int node) {
    return offset(node, Replica::highWatermark);
  }

  private long logEnd(int node) {
    return offset(node, replica -> replica.view().logEndOffset());
  }

  private long offset(int node, ToLongFunction<Replica> which) {
    Replica replica = run.replicas(PARTITION).get(node);
    return replica == null ? 0 : which.applyAsLong(replica);
  }

  /** Lets nothing through from one node to another for a while. Does not wait. */
  public static void silence(ClusterRun run, int from, int to, int forMs) {
    run.nodes().injected(Fault.NETWORK, from, to);
    run.world().silenceOneWay(Nodes.machine(from), Nodes.machine(to));
    run.nodes().later(forMs, () -> run.world().heal(Nodes.machine(from), Nodes.machine(to)));
  }
}
