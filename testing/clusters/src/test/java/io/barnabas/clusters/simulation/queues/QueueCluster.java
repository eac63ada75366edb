package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/** For scripted tests: three nodes with one share group, its topic and its dead letter topic. */
abstract class QueueCluster extends ClusterRun {
  static final String GROUP = "workers";
  static final String JOBS = SharedTopic.MAIN;
  static final String DEAD_LETTERS = "dlq.jobs";

  /** Few partitions and short times, so that a run is short. */
  static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("share.coordinator.state.topic.num.partitions", "1"),
          Map.entry("share.coordinator.write.timeout.ms", "600"),
          Map.entry("share.coordinator.snapshot.update.records.per.snapshot", "5"),
          Map.entry("share.coordinator.state.topic.prune.interval.ms", "700"),
          Map.entry("group.share.session.timeout.ms", "1000"),
          Map.entry("group.share.min.session.timeout.ms", "1000"),
          Map.entry("group.share.heartbeat.interval.ms", "300"),
          Map.entry("group.share.min.heartbeat.interval.ms", "300"),
          Map.entry("group.share.record.lock.duration.ms", "" + QueueSettings.LOCK_MS),
          Map.entry("group.share.min.record.lock.duration.ms", "" + QueueSettings.LOCK_MS));

  private final QueueOperator operator = new QueueOperator(this);
  private Uuid jobs = Uuid.ZERO_UUID;

  QueueCluster(long seed) {
    super(seed, 3, SETTINGS);
    nodes().set("offsets.topic.num.partitions", "1");
    nodes().set("transaction.state.log.num.partitions", "1");
    nodes().set("offsets.commit.timeout.ms", "600");
    nodes().set("auto.leader.rebalance.enable", "false");
  }

  /** Starts the nodes and creates the queue. */
  void start(QueueSettings settings) {
    nodes().ids().forEach(nodes()::start);
    await("all nodes take part", () -> nodes().running().size() == nodes().ids().size());
    operator.createQueue(settings, 1);
    jobs = idOf(JOBS);
  }

  QueueOperator operator() {
    return operator;
  }

  /** The id of the queue's topic, also while no node runs. */
  Uuid jobs() {
    return jobs;
  }

  Uuid idOf(String topic) {
    return nodes().newest().topicByName(topic).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
  }

  @Override
  protected List<String> topics() {
    return List.of(
        JOBS, DEAD_LETTERS, Topic.SHARE_GROUP_STATE_TOPIC_NAME, Topic.GROUP_METADATA_TOPIC_NAME);
  }
}
