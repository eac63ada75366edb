package io.barnabas.clusters.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.world.simulated.DelayRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client's first request for a partition, as soon as some node has named its leader. */
class FirstRequestTest {
  private static final String TOPIC = "fresh";
  private static final DelayRange SLOW = DelayRange.ofMicros(10_000, 10_000);
  private static final DelayRange HUNG = DelayRange.ofMicros(60_000_000, 60_000_000);

  enum Kind {
    PRODUCE,
    FETCH,
    LIST_OFFSETS,
    OFFSET_FOR_LEADER_EPOCH,
    DELETE_RECORDS,
    DESCRIBE_PRODUCERS,
    SHARE_FETCH,
    WRITE_TXN_MARKERS;

    /** The share group has no members, so the leader finds no state of it for the partition. */
    Errors fromLeader() {
      return this == SHARE_FETCH ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }
  }

  @ParameterizedTest
  @EnumSource
  void waitsForTheLogOfAnAutomaticallyCreatedTopic(Kind kind) {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          delayLogs(cluster, 1, SLOW);
          try (TestClient client = cluster.client(1)) {
            Uuid topic = askUntilLed(client);
            assertThat(cluster.parts(1).replicas().all()).isEmpty();

            assertThat(ask(kind, client, topic, 0)).isEqualTo(kind.fromLeader());
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void waitsForALeaderWhoseMetadataIsBehind(Kind kind) {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int leader = cluster.other();
          delayMetadata(cluster, leader);
          try (TestClient client = cluster.client(leader)) {
            Uuid topic = beginToCreate(cluster, List.of(leader));
            assertThat(cluster.image(leader).topicById(topic)).isEmpty();

            assertThat(ask(kind, client, topic, 0)).isEqualTo(kind.fromLeader());
          }
        });
  }

  @Test
  void waitsForAnAddedPartition() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int leader = cluster.other();
          int controller = cluster.controller();
          Uuid topic = cluster.createTopic(Requests.topicOn(TOPIC, List.of(leader), Map.of()));
          delayMetadata(cluster, leader);
          delayLogs(cluster, leader, SLOW);
          try (TestClient admin = cluster.client(controller);
              TestClient client = cluster.client(leader)) {
            var request = new CreatePartitionsRequestData().setTimeoutMs(10_000);
            var onLeader =
                new CreatePartitionsRequestData.CreatePartitionsAssignment()
                    .setBrokerIds(List.of(leader));
            request
                .topics()
                .add(
                    new CreatePartitionsTopic()
                        .setName(TOPIC)
                        .setCount(2)
                        .setAssignments(List.of(onLeader)));
            admin.send(ApiKeys.CREATE_PARTITIONS, 3, request);
            cluster.await(
                "it is added", 1_000, () -> cluster.newest().partition(topic, 1).isPresent());
            assertThat(cluster.image(leader).partition(topic, 1)).isEmpty();

            assertThat(ask(Kind.PRODUCE, client, topic, 1)).isEqualTo(Errors.NONE);
          }
        });
  }

  @Test
  void batchesThatWaitKeepTheirOrder() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          delayLogs(cluster, 1, SLOW);
          try (TestClient client = cluster.client(1)) {
            Uuid topic = askUntilLed(client);
            List<String> values = List.of("a", "b", "c", "d", "e");
            for (String value : values) {
              client.send(ApiKeys.PRODUCE, 13, produce(topic, 0, value));
              cluster.world().threads().sleep(20_000_000);
            }
            for (String _ : values) {
              client.receive(ApiKeys.PRODUCE, 13, ProduceResponseData.class);
            }

            assertThat(Requests.fetchAll(client, topic, 0))
                .extracting(Requests.Fetched::value)
                .isEqualTo(values);
          }
        });
  }

  @Test
  void onlyOneRequestWaitsForALogThatDoesNotOpen() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          delayLogs(cluster, 1, HUNG);
          try (TestClient client = cluster.client(1)) {
            Uuid topic = askUntilLed(client);

            assertThat(msUntil(Errors.NOT_LEADER_OR_FOLLOWER, cluster, client, topic, 0))
                .isBetween(2_000L, 2_020L);
            assertThat(msUntil(Errors.NOT_LEADER_OR_FOLLOWER, cluster, client, topic, 0))
                .isLessThan(20);
          }
        });
  }

  @Test
  void doesNotWaitForAPartitionThatIsElsewhereOrUnknown() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int follower = cluster.other();
          int leader = cluster.controller();
          int third = 6 - follower - leader;
          delayLogs(cluster, follower, HUNG);
          Uuid topic = beginToCreate(cluster, List.of(leader, follower));
          for (int node : List.of(follower, third)) {
            try (TestClient client = cluster.client(node)) {
              assertThat(
                      List.of(
                          msUntil(Errors.NOT_LEADER_OR_FOLLOWER, cluster, client, topic, 0),
                          msUntil(Errors.UNKNOWN_TOPIC_OR_PARTITION, cluster, client, topic, 1),
                          msUntil(Errors.UNKNOWN_TOPIC_ID, cluster, client, new Uuid(7, 7), 0)))
                  .allMatch(ms -> ms < 100);
            }
          }
        });
  }

  @Test
  void onlyOneRequestWaitsForAQuorumThatDoesNotRespond() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int alone = cluster.other();
          cluster.silence(alone);
          try (TestClient client = cluster.client(alone)) {
            assertThat(msUntil(Errors.UNKNOWN_TOPIC_ID, cluster, client, new Uuid(7, 7), 0))
                .isLessThan(520);
            assertThat(msUntil(Errors.UNKNOWN_TOPIC_ID, cluster, client, new Uuid(8, 9), 0))
                .isLessThan(20);
          }
        });
  }

  @Test
  void theQuorumIsNotAskedAgainAtOnceAboutTheSamePartition() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int asked = cluster.other();
          try (TestClient client = cluster.client(asked)) {
            Uuid unknown = new Uuid(7, 7);
            assertThat(ask(Kind.PRODUCE, client, unknown, 0)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
            cluster.silence(asked);

            assertThat(msUntil(Errors.UNKNOWN_TOPIC_ID, cluster, client, unknown, 0))
                .isLessThan(20);
          }
        });
  }

  @Test
  void manyConnectionsShareTheirQueriesToTheQuorum() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          AtomicInteger queries = new AtomicInteger();
          CompletableFuture<Void> result = new CompletableFuture<>();
          cluster
              .parts(1)
              .replicas()
              .useReadBarrier(() -> {
                queries.incrementAndGet();
                return result;
              });
          List<TestClient> clients = new ArrayList<>();
          for (int i = 0; i < 50; i++) {
            clients.add(cluster.client(1));
          }
          for (int i = 0; i < clients.size(); i++) {
            clients.get(i).send(ApiKeys.PRODUCE, 13, produce(new Uuid(7, 7), i, "a"));
          }
          for (TestClient client : clients) {
            client.receive(ApiKeys.PRODUCE, 13, ProduceResponseData.class);
            client.close();
          }

          assertThat(queries.get()).isBetween(1, 32);
        });
  }

  /** The simulated time that a write takes to be refused. */
  private static long msUntil(
      Errors refusal, SimulatedCluster cluster, TestClient client, Uuid topic, int partition)
      throws IOException {
    long beginNanos = cluster.world().clock().nanoTime();
    assertThat(ask(Kind.PRODUCE, client, topic, partition)).isEqualTo(refusal);
    return (cluster.world().clock().nanoTime() - beginNanos) / 1_000_000;
  }

  private static void delayLogs(SimulatedCluster cluster, int node, DelayRange delay) {
    cluster
        .world()
        .machine(SimulatedCluster.machine(node))
        .disk()
        .hang(delay, path -> path.toString().contains(TOPIC));
  }

  private static void delayMetadata(SimulatedCluster cluster, int node) {
    cluster.quorum().hang(node);
    cluster.world().clock().schedule(150_000_000, () -> cluster.quorum().heal(node));
  }

  private static Uuid askUntilLed(TestClient client) throws IOException {
    var request =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(true)
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(TOPIC)));
    while (true) {
      var topic =
          client
              .call(ApiKeys.METADATA, 12, request, MetadataResponseData.class)
              .topics()
              .find(TOPIC);
      if (!topic.partitions().isEmpty()) {
        return topic.topicId();
      }
    }
  }

  /** Returns as soon as one node knows the topic. */
  private static Uuid beginToCreate(SimulatedCluster cluster, List<Integer> replicas)
      throws IOException {
    var request = new CreateTopicsRequestData().setTimeoutMs(10_000);
    request.topics().add(Requests.topicOn(TOPIC, replicas, Map.of()));
    try (TestClient admin = cluster.client(cluster.controller())) {
      admin.send(ApiKeys.CREATE_TOPICS, 7, request);
      cluster.await("it exists", 1_000, () -> cluster.newest().topicByName(TOPIC).isPresent());
    }
    return cluster.newest().topicByName(TOPIC).orElseThrow().id();
  }

  private static Errors ask(Kind kind, TestClient client, Uuid topic, int partition)
      throws IOException {
    return switch (kind) {
      case PRODUCE -> error(client, 13, produce(topic, partition, "a"));
      case FETCH -> Errors.forCode(Requests.fetch(client, topic, partition, 0, 0).errorCode());
      case LIST_OFFSETS -> error(client, 9, listOffsets());
      case OFFSET_FOR_LEADER_EPOCH -> error(client, 4, endOfEpoch());
      case DELETE_RECORDS -> error(client, 2, deleteRecords());
      case DESCRIBE_PRODUCERS -> error(client, 0, describeProducers());
      case SHARE_FETCH -> error(client, 1, shareFetch(topic));
      case WRITE_TXN_MARKERS -> error(client, 1, marker());
    };
  }

  private static Errors error(TestClient client, int version, ApiMessage request)
      throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    ApiMessage response = client.call(api, version, request, ApiMessage.class);
    return AbstractResponse.parseResponse(
            api, MessageUtil.toByteBufferAccessor(response, (short) version), (short) version)
        .errorCounts()
        .keySet()
        .stream()
        .filter(error -> error != Errors.NONE)
        .findFirst()
        .orElse(Errors.NONE);
  }

  private static ProduceRequestData produce(Uuid topic, int partition, String value) {
    var record = new SimpleRecord(value.getBytes(UTF_8));
    var data =
        new PartitionProduceData()
            .setIndex(partition)
            .setRecords(MemoryRecords.withRecords(Compression.NONE, record));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(10_000);
    request
        .topicData()
        .add(new TopicProduceData().setTopicId(topic).setPartitionData(List.of(data)));
    return request;
  }

  private static ApiMessage listOffsets() {
    var latest = new ListOffsetsPartition().setTimestamp(-1);
    return new ListOffsetsRequestData()
        .setReplicaId(-1)
        .setTopics(List.of(new ListOffsetsTopic().setName(TOPIC).setPartitions(List.of(latest))));
  }

  private static ApiMessage endOfEpoch() {
    var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    var first = List.of(new OffsetForLeaderPartition());
    request.topics().add(new OffsetForLeaderTopic().setTopic(TOPIC).setPartitions(first));
    return request;
  }

  private static ApiMessage deleteRecords() {
    var all = List.of(new DeleteRecordsPartition().setOffset(-1));
    return new DeleteRecordsRequestData()
        .setTimeoutMs(10_000)
        .setTopics(List.of(new DeleteRecordsTopic().setName(TOPIC).setPartitions(all)));
  }

  private static ApiMessage describeProducers() {
    var topic = new DescribeProducersRequestData.TopicRequest().setName(TOPIC);
    var request = new DescribeProducersRequestData();
    request.topics().add(topic.setPartitionIndexes(List.of(0)));
    return request;
  }

  private static ApiMessage shareFetch(Uuid topic) {
    var request =
        new ShareFetchRequestData()
            .setGroupId("queue")
            .setMemberId(new Uuid(1, 1).toString())
            .setMaxRecords(1)
            .setBatchSize(1);
    var fetched = new ShareFetchRequestData.FetchTopic().setTopicId(topic);
    fetched.partitions().add(new ShareFetchRequestData.FetchPartition());
    request.topics().add(fetched);
    return request;
  }

  private static ApiMessage marker() {
    var topic = new WritableTxnMarkerTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
    return new WriteTxnMarkersRequestData()
        .setMarkers(List.of(new WritableTxnMarker().setProducerId(7).setTopics(List.of(topic))));
  }
}
