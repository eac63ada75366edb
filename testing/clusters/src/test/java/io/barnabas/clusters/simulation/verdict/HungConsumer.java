package io.barnabas.clusters.simulation.verdict;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.group.GroupExplainer;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.reports.groups.GroupThresholds;
import io.barnabas.world.WorldThread;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** A group's only member commits once, and then only sends heartbeats while records wait. */
final class HungConsumer {

  private static final String GROUP = "hung";
  private static final String MEMBER = new Uuid(7, 7).toString();
  private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
  private static final TopicPartition READ = new TopicPartition(SharedTopic.MAIN, 0);

  private final Simulation simulation;
  private final Tools tools;
  private final Verdicts verdicts;
  private final Operator client;
  private int epoch;
  private boolean isAssigned;
  private boolean hasEnded;

  HungConsumer(Simulation simulation, Tools tools, Verdicts verdicts) {
    this.simulation = simulation;
    this.tools = tools;
    this.verdicts = verdicts;
    client = new Operator(simulation, new Client(simulation, GROUP));
  }

  void judge() {
    simulation.awaitCoordinator(client.client(), CoordinatorType.GROUP, OFFSETS);
    WorldThread beating = simulation.world().threads().startVirtual(GROUP, this::beat);
    SimpleProducer producer = new SimpleProducer(simulation, "unread", false);
    simulation.await("a record waits", () -> producer.write(READ));
    long offset = producer.acknowledged().getFirst().offset();
    simulation.await("the consumer commits", () -> isAssigned && commit(offset));
    verdicts.skip(3 * GroupThresholds.STUCK_MS);
    int first = coordinator();
    if (simulation.plan().has("its coordinator moves", 70)) {
      moveCoordinator();
    }
    Explanation explanation = explain();
    if (explanation.isHealthy() && coordinator() == first) {
      // The coordinator took no sample in the skipped time, and its last one may show no lag.
      simulation.sleep(3 * GroupThresholds.STUCK_MS);
      explanation = explain();
    }
    if (explanation.isHealthy()) {
      throw new AssertionError("healthy although a consumer hangs: " + explanation);
    }
    simulation.count("verdicts on a hung consumer", 1);
    hasEnded = true;
    beating.join();
    var leave =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId(MEMBER)
            .setMemberEpoch(-1);
    simulation.await(
        "the consumer leaves",
        () ->
            client
                .ask(coordinator(), leave, ConsumerGroupHeartbeatResponseData.class)
                .filter(it ->
                    !(Errors.forCode(it.errorCode()).exception() instanceof RetriableException))
                .isPresent());
  }

  private int coordinator() {
    return simulation.coordinator(OFFSETS, GROUP);
  }

  private Explanation explain() {
    return tools.insist(
        "the group is explained",
        reports -> {
          try (NodeClient node = reports.nodeClient()) {
            return GroupExplainer.explain(tools.admin(), node, reports, GROUP);
          }
        });
  }

  private void moveCoordinator() {
    int old = coordinator();
    var partition =
        new TopicPartition(
            OFFSETS, Coordinator.partitionOf(GROUP, simulation.partitions(OFFSETS).size()));
    for (int id : simulation.assigned(partition)) {
      if (id != old) {
        simulation.operator().makeLeader(partition, id);
        boolean _ = simulation.awaitBriefly(1_000, () -> coordinator() == id);
        return;
      }
    }
  }

  private void beat() {
    List<TopicPartitions> owned = List.of();
    while (!hasEnded) {
      var request =
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId(GROUP)
              .setMemberId(MEMBER)
              .setMemberEpoch(epoch)
              .setRebalanceTimeoutMs(300_000)
              .setSubscribedTopicNames(List.of(READ.topic()))
              .setTopicPartitions(owned);
      var response =
          client
              .ask(coordinator(), request, ConsumerGroupHeartbeatResponseData.class)
              .filter(it -> it.errorCode() == 0);
      if (response.isPresent()) {
        epoch = response.get().memberEpoch();
        isAssigned = !owned.isEmpty();
        if (response.get().assignment() != null) {
          owned =
              response.get().assignment().topicPartitions().stream()
                  .map(it ->
                      new TopicPartitions().setTopicId(it.topicId()).setPartitions(it.partitions()))
                  .toList();
        }
      }
      simulation.sleep(100);
    }
  }

  private boolean commit(long offset) {
    var topic =
        new OffsetCommitRequestTopic()
            .setTopicId(simulation.nodes().newest().topicByName(READ.topic()).orElseThrow().id())
            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
    var request =
        new OffsetCommitRequestData()
            .setGroupId(GROUP)
            .setMemberId(MEMBER)
            .setGenerationIdOrMemberEpoch(epoch)
            .setTopics(List.of(topic));
    return client
        .ask(coordinator(), request, OffsetCommitResponseData.class)
        .filter(it -> it.topics().getFirst().partitions().getFirst().errorCode() == 0)
        .isPresent();
  }
}
