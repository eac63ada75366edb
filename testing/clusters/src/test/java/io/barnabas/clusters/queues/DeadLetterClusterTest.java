package io.barnabas.clusters.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.PartitionImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Three leaders write dead letters to one partition, under ACLs and a quota for all clients. */
class DeadLetterClusterTest {
  private static final String GROUP = "workers";
  private static final String MEMBER = new Uuid(1, 1).toString();
  private static final int NODES = 3;
  private static final int RECORDS = 3;

  /** Each takes a request of its own, and exceeds the quota. */
  private static final int RECORD_BYTES = 140_000;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users", "User:ANONYMOUS",
          "errors.deadletterqueue.auto.create.topics.enable", "true",
          "offsets.topic.num.partitions", "1",
          "share.coordinator.state.topic.num.partitions", "1");

  @Test
  void theTopicIsCreatedAndGetsEachDeadLetterOnce() {
    SimulatedCluster.run(
        1,
        NODES,
        SETTINGS,
        cluster -> {
          cluster.await(
              "dead letters are enabled",
              60_000,
              () -> Features.shareVersion(cluster.newest()) == 2);
          Uuid jobs = cluster.createTopic("jobs", NODES, 1);
          try (TestClient admin = cluster.client(1)) {
            expireAllRecords(admin);
            Requests.setQuota(admin, "client-id", null, "producer_byte_rate", 10_000);
            Requests.setQuota(admin, "client-id", "filler", "producer_byte_rate", 1_000_000_000);
            FindCoordinatorRequestData find =
                new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP));
            var _ =
                admin.call(ApiKeys.FIND_COORDINATOR, 6, find, FindCoordinatorResponseData.class);
          }
          cluster.await("the member has the partitions", 60_000, () -> joins(cluster));
          for (int partition = 0; partition < NODES; partition++) {
            try (TestClient client =
                cluster.client(leader(cluster, "jobs", partition).orElseThrow())) {
              client.useClientId("filler");
              for (int i = 0; i < RECORDS; i++) {
                MemoryRecords old =
                    MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(1, new byte[RECORD_BYTES]));
                assertThat(Requests.produce(client, jobs, partition, -1, old).errorCode()).isZero();
              }
              fetch(client, jobs, partition);
            }
          }

          cluster.await(
              "all records are archived",
              300_000,
              () ->
                  IntStream.rangeClosed(1, NODES)
                      .allMatch(id ->
                          cluster.parts(id).queues().partitions().getFirst().startOffset()
                              == RECORDS));
          Uuid letters = cluster.newest().topicByName("dlq.jobs").orElseThrow().id();
          try (TestClient client = cluster.client(leader(cluster, "dlq.jobs", 0).orElseThrow())) {
            assertThat(Requests.fetchAll(client, letters, 0))
                .extracting(each -> each.value().length())
                .hasSize(NODES * RECORDS)
                .containsOnly(RECORD_BYTES);
          }
        });
  }

  private static Optional<Integer> leader(SimulatedCluster cluster, String topic, int partition) {
    return cluster
        .newest()
        .topicByName(topic)
        .map(found -> found.partitions().get(partition))
        .map(PartitionImage::leader);
  }

  private static void expireAllRecords(TestClient admin) throws IOException {
    AlterConfigsResource group =
        new AlterConfigsResource()
            .setResourceType(ConfigResource.Type.GROUP.id())
            .setResourceName(GROUP);
    new TreeMap<>(
            Map.of(
                "share.auto.offset.reset",
                "earliest",
                "share.record.ttl.ms",
                "1",
                "errors.deadletterqueue.topic.name",
                "dlq.jobs",
                "errors.deadletterqueue.copy.record.enable",
                "true"))
        .forEach((name, value) ->
            group.configs().add(new AlterableConfig().setName(name).setValue(value)));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(group);
    var response =
        admin.call(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            1,
            request,
            IncrementalAlterConfigsResponseData.class);
    assertThat(response.responses().getFirst().errorCode()).isZero();
  }

  private static boolean joins(SimulatedCluster cluster) {
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId(MEMBER)
            .setSubscribedTopicNames(List.of("jobs"));
    try (TestClient client = cluster.client(leader(cluster, "__consumer_offsets", 0).orElse(1))) {
      var response =
          client.call(
              ApiKeys.SHARE_GROUP_HEARTBEAT, 1, request, ShareGroupHeartbeatResponseData.class);
      return response.assignment() != null
          && response.assignment().topicPartitions().stream()
              .anyMatch(topic -> topic.partitions().size() == NODES);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void fetch(TestClient client, Uuid topicId, int partition) throws IOException {
    var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
    topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition));
    var request =
        new ShareFetchRequestData()
            .setGroupId(GROUP)
            .setMemberId(MEMBER)
            .setMaxRecords(10)
            .setBatchSize(10)
            .setMinBytes(1)
            .setMaxWaitMs(2_000);
    request.topics().add(topic);
    assertThat(
            client.call(ApiKeys.SHARE_FETCH, 2, request, ShareFetchResponseData.class).errorCode())
        .isZero();
  }
}
