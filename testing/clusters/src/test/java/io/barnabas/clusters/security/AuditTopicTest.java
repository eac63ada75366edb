package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients change and are refused, as records of a topic. */
@Tag("soak")
class AuditTopicTest {
  private static final String NAME = "audit";

  static final Map<String, String> SETTINGS =
      Map.of(
          "barnabas.audit.topic",
          NAME,
          "authorizer.class.name",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users",
          "User:ANONYMOUS",
          "listener.security.protocol.map",
          "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT",
          "sasl.enabled.mechanisms",
          "PLAIN",
          "listener.name.plaintext.plain.sasl.jaas.config",
          "org.apache.kafka.common.security.plain.PlainLoginModule required user_bob=\"x\";");

  private static PartitionImage partition(TopicImage topic) {
    return topic.partitions().values().iterator().next();
  }

  /** The records so far; none while the topic does not exist. */
  static List<String> records(SimulatedCluster cluster) throws Exception {
    Optional<TopicImage> topic = cluster.newest().topicByName(NAME);
    if (topic.isEmpty()) {
      return List.of();
    }
    try (TestClient client = cluster.peer(partition(topic.get()).leader())) {
      return Requests.fetchAll(client, topic.get().id(), 0).stream()
          .map(Requests.Fetched::value)
          .toList();
    }
  }

  static void awaitRecord(SimulatedCluster cluster, String part) {
    cluster.await(
        "a record with " + part,
        100_000,
        () -> {
          try {
            return records(cluster).stream().anyMatch(record -> record.contains(part));
          } catch (Exception | AssertionError e) {
            // The leader has changed, or does not serve the topic yet.
            return false;
          }
        });
  }

  /** Authenticates as a user who has no ACLs. */
  static Errors logIn(TestClient client, String password) throws Exception {
    SaslHandshakeRequestData begin = new SaslHandshakeRequestData().setMechanism("PLAIN");
    var _ = client.call(ApiKeys.SASL_HANDSHAKE, 1, begin, SaslHandshakeResponseData.class);
    SaslAuthenticateRequestData login =
        new SaslAuthenticateRequestData()
            .setAuthBytes(("\0bob\0" + password).getBytes(StandardCharsets.UTF_8));
    return Errors.forCode(
        client
            .call(ApiKeys.SASL_AUTHENTICATE, 2, login, SaslAuthenticateResponseData.class)
            .errorCode());
  }

  static Errors delete(TestClient client, String topic) throws Exception {
    DeleteTopicsRequestData request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(10_000)
            .setTopics(List.of(new DeleteTopicState().setName(topic)));
    return Errors.forCode(
        client
            .call(ApiKeys.DELETE_TOPICS, 6, request, DeleteTopicsResponseData.class)
            .responses()
            .find(topic)
            .errorCode());
  }

  @Test
  void changesAndRefusalsAreInTheTopic() {
    SimulatedCluster.run(
        1,
        3,
        true,
        SETTINGS,
        cluster -> {
          for (int id = 1; id <= 3; id++) {
            try (TestClient admin = cluster.peer(id)) {
              assertThat(Requests.tryCreateTopic(admin, "orders" + id)).isEqualTo(Errors.NONE);
            }
            awaitRecord(cluster, "topic orders" + id);
          }
          try (TestClient client = cluster.client(1)) {
            assertThat(logIn(client, "guess")).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
          }
          awaitRecord(cluster, "\"operation\":\"LOGIN\",\"resource\":\"listener PLAINTEXT\"");
          try (TestClient client = cluster.client(1)) {
            assertThat(logIn(client, "x")).isEqualTo(Errors.NONE);
            for (int i = 0; i < 4; i++) {
              assertThat(delete(client, "orders1")).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
          }
          awaitRecord(cluster, "\"omitted\":");
          assertThat(records(cluster))
              .filteredOn(record -> record.contains("orders1"))
              .satisfiesExactly(
                  created ->
                      assertThat(created)
                          .startsWith("{\"time\":\"")
                          .contains("\"node\":1,\"principal\":\"User:ANONYMOUS\",\"address\":\"")
                          .endsWith(
                              "\"api\":\"CreateTopics\",\"operation\":\"CREATE\","
                                  + "\"resource\":\"topic orders1\",\"outcome\":\"DONE\"}"),
                  refused ->
                      assertThat(refused)
                          .contains(
                              "\"principal\":\"User:bob\"",
                              "\"api\":\"DeleteTopics\",\"operation\":\"DESCRIBE\","
                                  + "\"resource\":\"topic orders1\",\"outcome\":\"DENIED\""));
          TopicImage topic = cluster.newest().topicByName(NAME).orElseThrow();
          assertThat(partition(topic).replicas()).hasSize(3);
          assertThat(
                  cluster.newest().configsOf(new ConfigResource(ConfigResource.Type.TOPIC, NAME)))
              .containsEntry("retention.ms", "31536000000");
        });
  }

  @Test
  void changesOfRecordsGroupsAndDirectoriesAreInTheTopic() {
    SimulatedCluster.run(
        1,
        3,
        true,
        SETTINGS,
        cluster -> {
          try (TestClient admin = cluster.peer(1)) {
            var _ = Requests.createTopicOn(admin, "orders", List.of(1));
            awaitRecord(cluster, "topic orders");
            deleteRecords(admin);
            deleteOffsetAndGroup(admin);
            moveToAnotherDirectory(admin);
          }
          awaitRecord(cluster, "AlterReplicaLogDirs");
          assertThat(String.join("\n", records(cluster)).replace("\"", ""))
              .contains(
                  "DeleteRecords,operation:DELETE_RECORDS,resource:partition orders-0,"
                      + "outcome:DONE,detail:before offset 0",
                  "OffsetDelete,operation:DELETE_OFFSET,resource:group billing,",
                  "DeleteGroups,operation:DELETE,resource:group billing,",
                  "AlterReplicaLogDirs,operation:MOVE,resource:partition orders-0,"
                      + "outcome:LOG_DIR_NOT_FOUND,detail:to the directory /other");
        });
  }

  private static void deleteRecords(TestClient client) throws Exception {
    DeleteRecordsRequestData request = new DeleteRecordsRequestData().setTimeoutMs(10_000);
    DeleteRecordsTopic topic = new DeleteRecordsTopic().setName("orders");
    topic.partitions().add(new DeleteRecordsPartition().setOffset(-1));
    request.topics().add(topic);
    var _ = client.call(ApiKeys.DELETE_RECORDS, 2, request, DeleteRecordsResponseData.class);
  }

  private static void deleteOffsetAndGroup(TestClient client) throws Exception {
    OffsetDeleteRequestData offsets = new OffsetDeleteRequestData().setGroupId("billing");
    OffsetDeleteRequestTopic topic = new OffsetDeleteRequestTopic().setName("orders");
    topic.partitions().add(new OffsetDeleteRequestPartition());
    offsets.topics().add(topic);
    var _ = client.call(ApiKeys.OFFSET_DELETE, 0, offsets, OffsetDeleteResponseData.class);
    DeleteGroupsRequestData group =
        new DeleteGroupsRequestData().setGroupsNames(List.of("billing"));
    var _ = client.call(ApiKeys.DELETE_GROUPS, 2, group, DeleteGroupsResponseData.class);
  }

  private static void moveToAnotherDirectory(TestClient client) throws Exception {
    AlterReplicaLogDir directory = new AlterReplicaLogDir().setPath("/other");
    directory
        .topics()
        .add(new AlterReplicaLogDirTopic().setName("orders").setPartitions(List.of(0)));
    AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(directory);
    var _ =
        client.call(
            ApiKeys.ALTER_REPLICA_LOG_DIRS, 2, request, AlterReplicaLogDirsResponseData.class);
  }

  @Test
  void aTopicThatTakesNothingDelaysNoClient() {
    SimulatedCluster.run(
        1,
        3,
        true,
        SETTINGS,
        cluster -> {
          int elsewhere = cluster.controller() == 3 ? 2 : 3;
          try (TestClient client = cluster.peer(1)) {
            var _ =
                Requests.createTopic(client, Requests.topicOn(NAME, List.of(elsewhere), Map.of()));
            awaitRecord(cluster, "topic audit");
            cluster.crash(elsewhere);
            cluster.await("it is gone", 60_000, () -> cluster.isFenced(elsewhere));
            long beganNanos = cluster.world().clock().nanoTime();
            assertThat(Requests.tryCreateTopic(client, "orders")).isEqualTo(Errors.NONE);
            assertThat(cluster.world().clock().nanoTime() - beganNanos)
                .isLessThan(TimeUnit.SECONDS.toNanos(5));
          }
          cluster.begin(elsewhere).join();
          awaitRecord(cluster, "topic orders");
        });
  }
}
