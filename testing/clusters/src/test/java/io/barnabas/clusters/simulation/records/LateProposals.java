package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.History.InSyncChange;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.ClusterEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData.BrokerState;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * What leaders may have proposed to states that are no more arrives late, as it may over a
 * connection that was silent for long and that they have given up. It must change nothing.
 */
public final class LateProposals implements SimulatedFeature {
  private static final TopicPartition PARTITION = new TopicPartition(SharedTopic.MAIN, 0);

  /** Long enough for a follower to leave the ISR and to miss committed records. */
  private static final int ABSENCE_MS = 800;

  /** A state of a partition that its leader may have known when it proposed something. */
  private record Known(Part part, PartitionImage state, ClusterImage image) {}

  private final Simulation run;
  private final List<Known> known = new ArrayList<>();
  private final Set<String> topics = new HashSet<>();

  public LateProposals(Simulation run) {
    this.run = run;
    run.nodes().onEntry((before, _, events) -> events.forEach(event -> remember(before, event)));
  }

  private void remember(ClusterImage before, ClusterEvent event) {
    if (event instanceof ClusterEvent.OfPartition change) {
      Part part = new Part(change.partition().topicId(), change.partition().partition());
      before
          .partition(part.topic(), part.number())
          .filter(state -> state.leader() >= 0)
          .ifPresent(state -> known.add(new Known(part, state, before)));
    }
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.fault("late proposals arrive", 60, this::deliverAll),
        Action.fault("a proposal outlives a follower's restart", 20, this::proposeRestarted));
  }

  /**
   * A proposal to add a follower arrives after the follower has restarted, and while it is behind.
   * The partition has not changed meanwhile, so only the follower's broker epoch is outdated.
   */
  private boolean proposeRestarted() {
    ClusterImage before = run.nodes().newest();
    Optional<Integer> leader = run.leader(PARTITION.topic(), PARTITION.partition());
    List<Integer> followers =
        run.assigned(PARTITION).stream().filter(id -> !leader.equals(Optional.of(id))).toList();
    if (leader.isEmpty() || followers.isEmpty()) {
      return false;
    }
    int follower = run.anyOf(followers);
    run.nodes().crash(follower, Faults.anyMode(run), ABSENCE_MS);
    Optional<Long> earlierEpoch = before.broker(follower).map(BrokerImage::epoch);
    Supplier<Optional<BrokerImage>> restarted =
        () ->
            run.nodes()
                .newest()
                .broker(follower)
                .filter(it -> it.epoch() > earlierEpoch.orElse(Long.MAX_VALUE));
    if (!LeaderChanges.awaitClosely(run, 3 * ABSENCE_MS, () -> restarted.get().isPresent())) {
      return false;
    }
    StarvedFollowers.starve(run, leader.get(), ABSENCE_MS / 2);
    LeaderChanges.awaitClosely(
        run, ABSENCE_MS, () -> restarted.get().filter(BrokerImage::isActive).isPresent());
    ClusterImage image = run.nodes().newest();
    Optional<PartitionImage> state =
        run.partition(PARTITION).filter(it -> it.leader() >= 0 && !it.isr().contains(follower));
    if (state.isEmpty()) {
      return false;
    }
    Part part = new Part(image.topicByName(PARTITION.topic()).orElseThrow().id(), 0);
    BrokerState joining =
        new BrokerState().setBrokerId(follower).setBrokerEpoch(earlierEpoch.orElseThrow());
    deliver(new Known(part, state.get(), image), List.of(joining), image.activeController().id());
    return true;
  }

  @Override
  public Set<String> topicsAtWork() {
    return topics;
  }

  @Override
  public void awaitProgress() {
    deliverAll();
  }

  private boolean deliverAll() {
    ClusterImage image = run.nodes().newest();
    List<Known> due =
        known.stream()
            .filter(each ->
                image
                    .partition(each.part().topic(), each.part().number())
                    .filter(now -> now.leaderEpoch() == each.state().leaderEpoch())
                    .filter(now -> now.partitionEpoch() > each.state().partitionEpoch())
                    .isPresent())
            .limit(5)
            .toList();
    due.forEach(known::remove);
    due.forEach(late -> deliver(late, List.of(), image.activeController().id()));
    return !due.isEmpty();
  }

  private void deliver(Known late, List<BrokerState> joining, int controller) {
    ToLongFunction<Integer> epoch =
        id -> late.image().broker(id).map(BrokerImage::epoch).orElse(-1L);
    var partition =
        new AlterPartitionRequestData.PartitionData()
            .setPartitionIndex(late.part().number())
            .setLeaderEpoch(late.state().leaderEpoch())
            .setPartitionEpoch(late.state().partitionEpoch());
    for (int replica : late.state().isr()) {
      partition
          .newIsrWithEpochs()
          .add(new BrokerState().setBrokerId(replica).setBrokerEpoch(epoch.applyAsLong(replica)));
    }
    partition.newIsrWithEpochs().addAll(joining);
    var topic =
        new AlterPartitionRequestData.TopicData()
            .setTopicId(late.part().topic())
            .setPartitions(List.of(partition));
    var request =
        new AlterPartitionRequestData()
            .setBrokerId(late.state().leader())
            .setBrokerEpoch(epoch.applyAsLong(late.state().leader()))
            .setTopics(List.of(topic));
    late.image().topicById(late.part().topic()).ifPresent(each -> topics.add(each.name()));
    run.operator()
        .ask(controller, request, AlterPartitionResponseData.class)
        .filter(response -> response.errorCode() == Errors.NONE.code())
        .map(response -> response.topics().getFirst().partitions().getFirst())
        .filter(result -> result.errorCode() == Errors.NONE.code())
        .map(result ->
            new InSyncChange(late.part(), partition.partitionEpoch(), result.partitionEpoch()))
        .ifPresent(run.history()::add);
  }
}
