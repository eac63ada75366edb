package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/** The ways in which a user trades the safety of the sparse topic for something else. */
public final class WeakTopic implements SimulatedFeature {
  private static final TopicPartition PARTITION = new TopicPartition(SharedTopic.SPARSE, 0);
  private static final int PATIENCE_MS = 1_200;
  private static final int CHECKPOINTED_MS = 600;

  private final Simulation run;
  private final SharedTopic topic;
  private final List<Action> actions = new ArrayList<>();
  private BooleanSupplier isAtWork = () -> true;

  private WeakTopic(Simulation run) {
    this.run = run;
    topic = run.shared(PARTITION.topic());
  }

  /** It begins with one replica, and must lose nothing all the same. */
  public static WeakTopic withOneReplica(Simulation run) {
    WeakTopic weak = new WeakTopic(run);
    weak.topic.setReplicas(1);
    return weak;
  }

  /** It acknowledges records before it fsyncs them, so only a power failure may lose them. */
  public static WeakTopic withoutFsync(Simulation run) {
    WeakTopic weak = new WeakTopic(run);
    weak.topic.set("flush.messages", Long.toString(Long.MAX_VALUE));
    weak.topic.acceptLosses();
    run.nodes()
        .onEntry((_, _, _) -> {
          if (run.nodes().isPowerLost()) {
            run.expectLosses(PARTITION.topic());
          }
        });
    return weak;
  }

  /** It may lose records once the cluster's history has announced an unclean election. */
  public static WeakTopic withUncleanElections(Simulation run) {
    WeakTopic weak = new WeakTopic(run);
    weak.topic.setReplicas(Math.min(2, weak.topic.replicas()));
    weak.topic.acceptLosses();
    if (run.plan().has("automatic unclean elections", 50)) {
      weak.topic.set("unclean.leader.election.enable", "true");
    }
    weak.actions.add(Action.ofOperator("elect a replica that is behind", 80, weak::electBehind));
    weak.isAtWork = () -> run.mayLack(PARTITION.topic());
    run.nodes().onEntry((_, _, events) -> events.forEach(weak::see));
    return weak;
  }

  private void see(ClusterEvent event) {
    if (event instanceof ClusterEvent.OfPartition change
        && change.transition().unclean()
        && change.partition().topicPartition().equals(PARTITION)) {

      run.expectLosses(PARTITION.topic());
    }
  }

  /** A follower misses records, and returns when its leader is gone. */
  private boolean electBehind(Operator operator) {
    // A mirror must have begun, or it gets none of the records that are lost.
    run.sleep(run.has("mirror") ? PATIENCE_MS : 0);
    int leader = run.leader(PARTITION.topic(), 0).orElse(-1);
    List<Integer> followers = run.assigned(PARTITION).stream().filter(id -> id != leader).toList();
    if (leader < 0 || followers.size() != 1) {
      return false;
    }
    run.nodes().kill(followers.getFirst(), CrashMode.KEEP_ALL);
    run.awaitBriefly(PATIENCE_MS, () -> has(state -> state.isr().size() == 1));
    long end = run.logEnd(PARTITION).orElse(0);
    run.awaitBriefly(300, () -> run.logEnd(PARTITION).orElse(0) > end);
    // After a checkpoint of its high watermark, the old leader will report the records as lost.
    run.sleep(run.below(2) == 0 ? run.below(200) : CHECKPOINTED_MS);
    run.nodes().crash(leader, Faults.anyMode(run), PATIENCE_MS + run.below(PATIENCE_MS));
    run.nodes().start(followers.getFirst());
    return run.awaitBriefly(
        2 * PATIENCE_MS,
        () ->
            run.mayLack(PARTITION.topic())
                || (has(state -> state.leader() < 0)
                    && operator.elect(ElectionType.UNCLEAN, PARTITION.topic())));
  }

  private boolean has(Predicate<PartitionImage> condition) {
    return run.partition(PARTITION).filter(condition).isPresent();
  }

  @Override
  public List<Action> actions() {
    return actions;
  }

  @Override
  public Set<String> topicsAtWork() {
    return isAtWork.getAsBoolean() ? Set.of(PARTITION.topic()) : Set.of();
  }
}
