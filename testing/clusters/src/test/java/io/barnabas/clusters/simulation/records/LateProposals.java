package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.History.InSyncChange;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.ClusterEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData.BrokerState;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * What leaders may have proposed to states that are no more arrives late, as it may over a
 * connection that was silent for long and that they have given up. It must change nothing.
 */
public final class LateProposals implements SimulatedFeature {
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
    return List.of(Action.fault("late proposals arrive", 60, this::deliverAll));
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
    due.forEach(late -> deliver(late, image.activeController().id()));
    return !due.isEmpty();
  }

  private void deliver(Known late, int controller) {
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
