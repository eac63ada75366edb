package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Creates a queue, moves its leaders, and reads its progress and its logs. */
final class QueueOperator {
  private final ClusterRun run;
  private final Client client;
  private final Operator operator;

  QueueOperator(ClusterRun run) {
    this.run = run;
    client = new Client(run, "operator");
    operator = Operator.atController(run, client);
  }

  Client client() {
    return client;
  }

  /** Creates the topics that do not exist, and sets the group up. */
  void createQueue(QueueSettings settings, int partitions) {
    run.await("dead letters are enabled", () -> Features.shareVersion(run.nodes().newest()) >= 2);
    create(QueueCluster.JOBS, partitions, Map.of());
    create(QueueCluster.DEAD_LETTERS, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    configure(
        new ConfigResource(ConfigResource.Type.GROUP, QueueCluster.GROUP), settings.ofGroup());
    run.awaitCoordinator(client, CoordinatorType.GROUP, Topic.GROUP_METADATA_TOPIC_NAME);
  }

  private void create(String topic, int partitions, Map<String, String> settings) {
    run.await(
        topic + " exists",
        () ->
            run.leader(topic, 0).isPresent()
                || (operator.create(topic, partitions, 3, settings)
                    && run.leader(topic, 0).isPresent()));
  }

  /** Changes settings, and waits until all running nodes have them. */
  void configure(ConfigResource of, Map<String, String> settings) {
    run.await("the settings change", () -> operator.configure(of, settings));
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
    electPreferred(topic);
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
    operator.reassign(new TopicPartition(topic, number), replicas);
  }

  void electPreferred(String topic) {
    operator.elect(ElectionType.PREFERRED, topic);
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
    int node = run.coordinator(Topic.GROUP_METADATA_TOPIC_NAME, QueueCluster.GROUP);
    return operator
        .ask(node, request, DescribeShareGroupOffsetsResponseData.class)
        .flatMap(response -> response.groups().getFirst().topics().stream().findFirst())
        .map(found -> found.partitions().getFirst())
        .filter(found -> found.errorCode() == 0)
        .map(found -> new Progress(found.startOffset(), found.lag()));
  }

  PartitionContent log(String topic, int number) {
    return PartitionContent.await(run, client, new TopicPartition(topic, number));
  }
}
