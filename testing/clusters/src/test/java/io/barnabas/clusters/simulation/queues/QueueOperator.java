package io.barnabas.clusters.simulation.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.HealedClusterChecks;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Creates a queue, moves its leaders, and reads its progress and its logs. */
final class QueueOperator {
  private final QueueCluster run;
  private final Client client;

  QueueOperator(QueueCluster run) {
    this.run = run;
    client = new Client(run, "operator");
  }

  Client client() {
    return client;
  }

  private Optional<ApiMessage> askController(ApiKeys api, ApiMessage request) {
    int node = run.nodes().quorum().leader().orElseGet(client::anyNode);
    return client.ask(node, api, api.latestVersion(false), request);
  }

  void createQueue(QueueSettings settings) {
    CreatableTopic deadLetters = topic(QueueCluster.DEAD_LETTERS, 1);
    deadLetters
        .configs()
        .add(
            new CreatableTopicConfig()
                .setName("errors.deadletterqueue.group.enable")
                .setValue("true"));
    CreateTopicsRequestData create = new CreateTopicsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
    create.topics().add(topic(QueueCluster.JOBS, settings.partitions()));
    create.topics().add(deadLetters);
    run.await(
        "there are topics",
        () -> {
          var _ = askController(ApiKeys.CREATE_TOPICS, create);
          return run.leader(QueueCluster.JOBS, 0).isPresent()
              && run.leader(QueueCluster.DEAD_LETTERS, 0).isPresent();
        });
    configure(
        new ConfigResource(ConfigResource.Type.GROUP, QueueCluster.GROUP), settings.ofGroup());
    createCoordinator(CoordinatorType.GROUP, Topic.GROUP_METADATA_TOPIC_NAME);
    if (settings.readCommitted()) {
      createCoordinator(CoordinatorType.TRANSACTION, Topic.TRANSACTION_STATE_TOPIC_NAME);
    }
  }

  private static CreatableTopic topic(String name, int partitions) {
    return new CreatableTopic()
        .setName(name)
        .setNumPartitions(partitions)
        .setReplicationFactor((short) 3);
  }

  private void createCoordinator(CoordinatorType type, String topic) {
    var request =
        new FindCoordinatorRequestData()
            .setKeyType(type.id())
            .setCoordinatorKeys(List.of(QueueCluster.GROUP));
    run.await(
        topic + " exists",
        () ->
            askController(ApiKeys.FIND_COORDINATOR, request).isPresent()
                && run.leader(topic, 0).isPresent());
  }

  /** Changes settings, and waits until all running nodes have them. */
  void configure(ConfigResource of, Map<String, String> settings) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(of.type().id())
            .setResourceName(of.name());
    settings.forEach(
        (name, value) ->
            resource
                .configs()
                .add(
                    new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(value)));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    var result =
        run.awaitResult(
            "the settings change",
            () ->
                askController(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request)
                    .map(
                        each -> ((IncrementalAlterConfigsResponseData) each).responses().getFirst())
                    .filter(
                        each ->
                            !(Errors.forCode(each.errorCode()).exception()
                                instanceof RetriableException)));
    assertThat(result.errorCode()).as("%s", result).isZero();
    Nodes nodes = run.nodes();
    long version = nodes.newest().version();
    run.await(
        "all nodes have the settings",
        () ->
            nodes.ids().stream()
                .flatMap(id -> nodes.image(id).stream())
                .allMatch(image -> image.version() >= version));
  }

  /** Asks for another in-sync replica as the leader, if there is one. */
  void moveLeader(String topic, int number) {
    preferAnother(topic, number);
    electPreferred(topic, number);
  }

  void preferAnother(String topic, int number) {
    Optional<PartitionImage> state =
        run.partition(topic, number).filter(each -> each.isr().size() > 1);
    if (state.isEmpty()) {
      return;
    }
    List<Integer> others =
        state.get().isr().stream().filter(id -> id != state.get().leader()).toList();
    List<Integer> replicas =
        Stream.concat(
                Stream.of(others.get(run.below(others.size()))), state.get().replicas().stream())
            .distinct()
            .toList();
    reassign(topic, number, replicas);
  }

  void reassign(String topic, int number, List<Integer> replicas) {
    run.nodes().injected(Fault.REASSIGNMENT, InjectedFaults.OPERATOR);

    var order = new ReassignableTopic().setName(topic);
    order
        .partitions()
        .add(new ReassignablePartition().setPartitionIndex(number).setReplicas(replicas));
    var _ =
        askController(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            new AlterPartitionReassignmentsRequestData().setTopics(List.of(order)));
  }

  void electPreferred(String topic, int number) {
    run.nodes().injected(Fault.PREFERRED_ELECTION, InjectedFaults.OPERATOR);
    var elect = new ElectLeadersRequestData();
    elect
        .topicPartitions()
        .add(
            new ElectLeadersRequestData.TopicPartitions()
                .setTopic(topic)
                .setPartitions(List.of(number)));
    var _ = askController(ApiKeys.ELECT_LEADERS, elect);
  }

  /** A partition's progress as the coordinators have it. */
  record Progress(long startOffset, long lag) {}

  Optional<Progress> progress(int partition) {
    var topic =
        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
            .setTopicName(QueueCluster.JOBS)
            .setPartitions(List.of(partition));
    var group =
        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
            .setGroupId(QueueCluster.GROUP)
            .setTopics(List.of(topic));
    var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group));
    return run.askLeader(
            client,
            Topic.GROUP_METADATA_TOPIC_NAME,
            0,
            request,
            DescribeShareGroupOffsetsResponseData.class)
        .flatMap(response -> response.groups().getFirst().topics().stream().findFirst())
        .map(found -> found.partitions().getFirst())
        .filter(found -> found.errorCode() == 0)
        .map(found -> new Progress(found.startOffset(), found.lag()));
  }

  /** A partition's batches, once its replicas have the same. */
  MemoryRecords log(String topic, int number) {
    HealedClusterChecks wholeness = new HealedClusterChecks(run, () -> {});
    return MemoryRecords.readableRecords(
        run.awaitResult(
            "all replicas are the same",
            () ->
                run.nodes()
                    .newest()
                    .topicByName(topic)
                    .flatMap(found -> wholeness.bytes(found, number))));
  }
}
