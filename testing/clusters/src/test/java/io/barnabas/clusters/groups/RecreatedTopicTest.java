package io.barnabas.clusters.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Groups commit offsets. Their topic is deleted and created again while a coordinator dies. No
 * group may start at an offset of the old topic, and offsets that are committed for the new one
 * stay.
 */
class RecreatedTopicTest {
  private static final int NODES = 3;
  private static final long LIMIT_MS = 60_000;
  private static final long CLEANED_NANOS = 10_000_000_000L;
  private static final int PARTITIONS = 40;
  private static final int GROUPS = 60;
  private static final int BY_NAME = 9;
  private static final int BY_ID = 10;
  private static final String TOPIC = "t";
  private static final long OLD = 1_000;
  private static final long NEW = 7;
  private static final long NONE = -1;

  /** The moment at which the coordinator of some groups dies. */
  private enum Death {
    BEFORE_THE_DELETION,
    AFTER_THE_DELETION,
    AFTER_NEW_COMMITS,
    NEVER
  }

  private final Map<String, Long> expected = new LinkedHashMap<>();

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2, 3})
  @Tag("slow")
  void noGroupStartsAtAnOldOffsetAndNoNewCommitIsLost(long seed) {
    Death death = Death.values()[(int) (seed % Death.values().length)];
    Map<String, String> settings = Map.of("offsets.topic.num.partitions", "2");
    SimulatedCluster.run(seed, NODES, settings, cluster -> run(cluster, death));
  }

  private void run(SimulatedCluster cluster, Death death) throws Exception {
    Uuid[] topic = {Uuid.ZERO_UUID};
    try (TestClient client = cluster.client(1)) {
      topic[0] = Requests.createTopic(client, TOPIC, PARTITIONS, Map.of());
      var _ =
          client.call(
              ApiKeys.FIND_COORDINATOR,
              4,
              new FindCoordinatorRequestData().setCoordinatorKeys(List.of("0")),
              FindCoordinatorResponseData.class);
    }
    for (int i = 0; i < GROUPS; i++) {
      commit(cluster, Integer.toString(i), topic[0], PARTITIONS, OLD);
    }
    int dies = coordinator(cluster, "0");
    int other = dies % NODES + 1;
    if (death == Death.BEFORE_THE_DELETION) {
      cluster.crash(dies);
    }
    try (TestClient client = cluster.client(other)) {
      delete(client);
      if (death == Death.AFTER_THE_DELETION) {
        cluster.crash(dies);
      }
      topic[0] = Requests.createTopic(client, TOPIC, PARTITIONS, Map.of());
    }
    for (int i = 0; i < GROUPS; i += 2) {
      commit(cluster, Integer.toString(i), topic[0], 1, NEW);
    }
    if (death == Death.AFTER_NEW_COMMITS) {
      cluster.crash(dies);
    }
    check(cluster, topic[0]);
    cluster.world().threads().sleep(CLEANED_NANOS);
    check(cluster, topic[0]);
  }

  private static void delete(TestClient client) throws IOException {
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTimeoutMs((int) LIMIT_MS)
            .setTopics(List.of(new DeleteTopicState().setName(TOPIC)));
    DeleteTopicsResponseData response =
        client.call(ApiKeys.DELETE_TOPICS, 6, request, DeleteTopicsResponseData.class);
    assertThat(response.responses().find(TOPIC).errorCode()).isEqualTo(Errors.NONE.code());
  }

  /** The coordinator of a group, as the running nodes know it; 0 if there is none. */
  private static int coordinator(SimulatedCluster cluster, String group) {
    int partition = Coordinator.partitionOf(group, 2);
    return cluster
        .newest()
        .topicByName(Topic.GROUP_METADATA_TOPIC_NAME)
        .map(topic -> topic.partitions().get(partition))
        .map(PartitionImage::leader)
        .orElse(0);
  }

  /** Asks the present coordinator of a group until it gives a valid response. */
  private static <T extends ApiMessage> T ask(
      SimulatedCluster cluster,
      String group,
      ApiKeys api,
      int version,
      ApiMessage request,
      Class<T> type,
      Function<T, Short> error) {
    List<T> responses = new ArrayList<>();
    cluster.await(
        api + " of " + group,
        LIMIT_MS,
        () -> {
          int coordinator = coordinator(cluster, group);
          if (coordinator < 1) {
            return false;
          }
          try (TestClient client = cluster.client(coordinator)) {
            T response = client.call(api, version, request, type);
            responses.add(response);
            return error.apply(response) == Errors.NONE.code();
          } catch (Exception e) {
            return false;
          }
        });
    return responses.getLast();
  }

  private void commit(
      SimulatedCluster cluster, String group, Uuid topic, int partitions, long offset) {
    OffsetCommitRequestTopic of = new OffsetCommitRequestTopic().setTopicId(topic);
    for (int i = 0; i < partitions; i++) {
      of.partitions()
          .add(
              new OffsetCommitRequestPartition()
                  .setPartitionIndex(i)
                  .setCommittedOffset(offset)
                  .setCommittedMetadata(""));
    }
    var _ =
        ask(
            cluster,
            group,
            ApiKeys.OFFSET_COMMIT,
            BY_ID,
            new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(of)),
            OffsetCommitResponseData.class,
            response -> response.topics().getFirst().partitions().getFirst().errorCode());
    expected.put(group, offset == NEW ? NEW : NONE);
  }

  private void check(SimulatedCluster cluster, Uuid topic) {
    List<Integer> numbers = IntStream.range(0, PARTITIONS).boxed().toList();
    expected.forEach((group, first) -> {
      for (int version : List.of(BY_NAME, BY_ID)) {
        OffsetFetchRequestTopics of = new OffsetFetchRequestTopics().setPartitionIndexes(numbers);
        OffsetFetchRequestGroup asked =
            new OffsetFetchRequestGroup()
                .setGroupId(group)
                .setTopics(List.of(version == BY_ID ? of.setTopicId(topic) : of.setName(TOPIC)));
        List<Long> offsets =
            ask(
                    cluster,
                    group,
                    ApiKeys.OFFSET_FETCH,
                    version,
                    new OffsetFetchRequestData().setGroups(List.of(asked)),
                    OffsetFetchResponseData.class,
                    response -> response.groups().getFirst().errorCode())
                .groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .stream()
                .map(OffsetFetchResponsePartitions::committedOffset)
                .toList();
        assertThat(offsets.getFirst()).as("the first of %s", group).isEqualTo(first);
        assertThat(offsets.subList(1, PARTITIONS)).as("the rest of %s", group).containsOnly(NONE);
      }
    });
  }
}
