package io.barnabas.conformance;

import static io.barnabas.conformance.ExplainFixture.finding;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.group.GroupProblem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A consumer hangs before its first commit. Its coordinator moves, and then there is none. */
@Tag("soak")
class CoordinatorLossTest {
  @RegisterExtension
  static final ExplainFixture.Provider SITUATIONS = new ExplainFixture.Provider();

  private static final String NAME = "hung";
  private static final long LIMIT_MS = 180_000;

  private final TopicPartition offsets =
      new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, Utils.abs(NAME.hashCode()) % 3);

  @Test
  void aStuckGroupStaysAProblem(ExplainFixture situation) throws Exception {
    situation.topic(new NewTopic(NAME, Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1))));
    Map<String, String> settings =
        Map.of(
            "group.id", NAME,
            "auto.offset.reset", "earliest",
            "enable.auto.commit", "false",
            "max.poll.interval.ms", "3600000",
            "session.timeout.ms", "300000");
    try (var consumer = situation.clients().consumer(settings);
        var producer = situation.clients().producer(Map.of())) {
      consumer.subscribe(Set.of(NAME));
      UnusualClients.send(producer, NAME, 3);
      Await.until("a record", LIMIT_MS, () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
      UnusualClients.send(producer, NAME, 30);
      coordinateOn(situation, 2);
      assertThat(stuck(situation.explain(GroupProblem.PARTITION_STUCK, "group", NAME)).what())
          .contains("is stuck before its first commit, with up to 11 records to read.");

      coordinateOn(situation, 3);
      assertThat(situation.run(List.of("explain", "group", NAME)).exitCode()).isIn(3, 4);
      assertThat(situation.run(List.of("explain", "cluster")).exitCode()).isIn(3, 4);
      assertThat(stuck(situation.explain(GroupProblem.PARTITION_STUCK, "cluster")).what())
          .isEqualTo("1 group is stuck: hung.");

      situation.cluster().node(3).stop();
      situation.explain(GroupProblem.COORDINATOR_UNAVAILABLE, "cluster");
      situation.explain(GroupProblem.COORDINATOR_UNAVAILABLE, "group", NAME);
      situation.restartNodes();
    }
  }

  private static Finding stuck(Explanation explanation) {
    return finding(explanation, GroupProblem.PARTITION_STUCK);
  }

  /** Leaves the group's offsets with one replica. */
  private void coordinateOn(ExplainFixture situation, int node) throws Exception {
    var target = Optional.of(new NewPartitionReassignment(List.of(node)));
    situation.admin().alterPartitionReassignments(Map.of(offsets, target)).all().get();
    situation.awaitPartitions(
        offsets.topic(),
        each ->
            each.partition() != offsets.partition()
                || (each.replicas().size() == 1 && each.replicas().getFirst().id() == node));
  }
}
