package io.barnabas.groups.streams;

import static io.barnabas.groups.streams.StreamsRequests.reading;
import static io.barnabas.groups.streams.StreamsRequests.topic;
import static io.barnabas.groups.streams.StreamsRequests.topology;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.topology.TopicPlan;
import io.barnabas.groups.topology.Topology;
import io.barnabas.groups.topology.Topology.InternalTopic;
import io.barnabas.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.Test;

/** The topics and tasks that follow from topologies. */
class TopicPlanTest {
  private static final Subtopology WRITER =
      reading("0", "in").setRepartitionSinkTopics(List.of("moved"));

  private static TopicPlan plan(Map<String, Integer> topics, Subtopology... parts) {
    ClusterImage image = Topics.NONE;
    for (Map.Entry<String, Integer> each : topics.entrySet()) {
      image = Topics.with(image, each.getKey(), each.getValue());
    }
    return TopicPlan.of(Topology.of(topology(parts)), image);
  }

  private static TopicPlan.NotReady notReady(Status status, TopicPlan plan) {
    assertThat(plan).isInstanceOf(TopicPlan.NotReady.class);
    assertThat(((TopicPlan.NotReady) plan).status()).isEqualTo(status);
    return (TopicPlan.NotReady) plan;
  }

  private static Subtopology counter(TopicInfo input) {
    return new Subtopology()
        .setSubtopologyId("1")
        .setRepartitionSourceTopics(List.of(input))
        .setStateChangelogTopics(List.of(topic("log")));
  }

  private static Subtopology joiner(TopicInfo input) {
    List<Short> first = List.of((short) 0);
    return counter(input)
        .setSourceTopics(List.of("table"))
        .setCopartitionGroups(
            List.of(
                new CopartitionGroup().setSourceTopics(first).setRepartitionSourceTopics(first)));
  }

  private static void assertToCreate(TopicPlan plan, int partitions) {
    assertThat(notReady(Status.MISSING_INTERNAL_TOPICS, plan).toCreate())
        .extracting(InternalTopic::name, InternalTopic::partitions)
        .containsExactly(tuple("log", partitions), tuple("moved", partitions));
  }

  @Test
  void nothingIsCreatedWhileSourceTopicsAreMissing() {
    TopicPlan.NotReady plan =
        notReady(Status.MISSING_SOURCE_TOPICS, plan(Map.of(), WRITER, joiner(topic("moved"))));
    assertThat(plan.detail()).isEqualTo("Source topics in, table are missing.");
    assertThat(plan.toCreate()).isEmpty();
  }

  @Test
  void newTopicsGetThePartitionsOfTheirWriterOrOfTheirPartnerInAJoin() {
    assertToCreate(plan(Map.of("in", 3), counter(topic("moved")), WRITER), 3);
    assertToCreate(plan(Map.of("in", 3), WRITER, counter(topic("moved").setPartitions(7))), 7);
    assertToCreate(plan(Map.of("in", 3, "table", 2), WRITER, joiner(topic("moved"))), 2);
  }

  @Test
  void aRepartitionTopicKeepsItsPartitionsWhenItsSourceGrows() {
    assertThat(plan(Map.of("in", 5, "moved", 3, "log", 3), WRITER, counter(topic("moved"))))
        .isEqualTo(
            new TopicPlan.Ready(
                List.of(new TopicPlan.Tasks("0", 5, false), new TopicPlan.Tasks("1", 3, true))));
  }

  @Test
  void topicsThatDoNotFitTogetherAreNamed() {
    Status wrong = Status.INCORRECTLY_PARTITIONED_TOPICS;
    assertThat(notReady(wrong, plan(Map.of("in", 4, "log", 3), reading("0", "in", "log"))).detail())
        .isEqualTo("The topic log has 3 partitions, and the application needs 4.");
    Subtopology fixed = joiner(topic("moved").setPartitions(7));
    assertThat(notReady(wrong, plan(Map.of("in", 3, "table", 2), WRITER, fixed)).detail())
        .contains("moved=7, table=2");
    Subtopology huge = counter(topic("moved").setPartitions(Integer.MAX_VALUE));
    assertThat(notReady(wrong, plan(Map.of("in", 3), WRITER, huge)).detail()).contains("limit");
  }

  @Test
  void aSourceTopicThatIsAChangelogNeedsAPartitionForEachTask() {
    Subtopology optimised =
        reading("0", "table", "table").setSourceTopics(List.of("table", "stream"));
    TopicPlan narrow = plan(Map.of("table", 2, "stream", 8), optimised);
    assertThat(notReady(Status.INCORRECTLY_PARTITIONED_TOPICS, narrow).detail())
        .isEqualTo("The topic table has 2 partitions, and the application needs 8.");
    assertThat(plan(Map.of("table", 8, "stream", 2), optimised))
        .isEqualTo(new TopicPlan.Ready(List.of(new TopicPlan.Tasks("0", 8, true))));
  }

  @Test
  void topologiesThatCannotRunAreRefused() {
    List<List<Subtopology>> invalid =
        List.of(
            List.of(counter(topic("moved"))),
            List.of(counter(topic("moved")).setRepartitionSinkTopics(List.of("moved"))),
            List.of(WRITER, WRITER),
            List.of(WRITER, reading("1", "in")),
            List.of(reading("0".repeat(33), "in")),
            List.of(new Subtopology().setSubtopologyId("0")),
            List.of(reading("0", "__consumer_offsets")),
            List.of(reading("0", "in", "a b")),
            List.of(WRITER, counter(topic("moved").setPartitions(-1))),
            List.of(WRITER, joiner(topic("moved")).setSourceTopics(List.of())));
    assertThat(invalid)
        .allSatisfy(parts ->
            assertThatThrownBy(() -> plan(Map.of("in", 1), parts.toArray(Subtopology[]::new)))
                .isInstanceOf(StreamsInvalidTopologyException.class));
    assertThatThrownBy(() -> plan(Map.of(), reading("0", "in").setSourceTopicRegex(List.of("a.*"))))
        .isInstanceOf(InvalidRequestException.class);
  }
}
