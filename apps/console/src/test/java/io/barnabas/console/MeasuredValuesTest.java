package io.barnabas.console;

import static io.barnabas.console.StartedNode.TOPIC_ID;
import static io.barnabas.console.StartedNode.newTopic;
import static io.barnabas.console.StartedNode.produce;
import static io.barnabas.console.StartedNode.run;
import static io.barnabas.console.StartedNode.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.control.Controller;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.quorum.simulated.SimulatedQuorum;
import io.barnabas.world.Connection;
import io.barnabas.world.Counters;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each test causes something in simulated nodes, and finds it in their metrics. */
@Tag("slow")
class MeasuredValuesTest {
  private static final String REQUESTS = "kafka_network_requestmetrics_";
  private static final String SOCKETS = "kafka_server_socketservermetrics_";
  private static final String LAG =
      "kafka_server_replicafetchermanager_maxlag{clientid=\"Replica\"}";
  private static final String FETCH_RATE =
      "kafka_server_replicafetchermanager_minfetchrate{clientid=\"Replica\"}";
  private static final String TRAFFIC = "kafka_server_brokertopicmetrics_";
  private static final int SLOW_MICROS = 50_000;

  @Test
  void countsEachErrorCodeOfAResponse() {
    run(
        1,
        node -> {
          completeWithTopic(node);
          node.send(produce(0));
          node.send(fetch(0));
          assertThat(node.samples().keySet()).noneMatch(each -> each.contains("error=\""));
          node.send(produce(9));
          node.send(fetch(9));
          node.send(new FetchRequestData().setSessionId(5).setSessionEpoch(1));
          node.send(new HeartbeatRequestData().setGroupId("g"));
          node.send(
              new MetadataRequestData()
                  .setAllowAutoTopicCreation(false)
                  .setTopics(
                      List.of(
                          new MetadataRequestTopic().setName("a"),
                          new MetadataRequestTopic().setName("t"),
                          new MetadataRequestTopic().setName("b"))));
          for (String name : List.of("errorspersec", "errors_total")) {
            String sample = REQUESTS + name + "{request=\"%s\",error=\"%s\"}";
            String unknown = "UNKNOWN_TOPIC_OR_PARTITION";
            assertThat(node.samples())
                .containsEntry(sample.formatted("Produce", unknown), "1")
                .containsEntry(sample.formatted("Fetch", unknown), "1")
                .containsEntry(sample.formatted("Fetch", "FETCH_SESSION_ID_NOT_FOUND"), "1")
                .containsEntry(sample.formatted("Heartbeat", "NOT_COORDINATOR"), "1")
                .containsEntry(sample.formatted("Metadata", unknown), "2");
          }
        });
  }

  @Test
  void theStatusNamesAFullDisk() {
    run(
        12,
        node -> {
          completeWithTopic(node);
          assertThat(node.get("/status").body()).contains("\"diskFull\":false");
          node.machine().disk().resize(0);
          node.send(produce(0));
          assertThat(node.get("/status").body()).contains("\"diskFull\":true");
          node.machine().disk().resize(1L << 30);
        });
  }

  /** Kafka counts such a write, too, and does not call it failed. */
  @Test
  void countsAWriteThatIsTooLarge() {
    run(
        11,
        Map.of("message.max.bytes", "20"),
        node -> {
          completeWithTopic(node);
          node.send(produce(0));
          assertThat(node.samples())
              .containsEntry(
                  REQUESTS + "errors_total{request=\"Produce\",error=\"MESSAGE_TOO_LARGE\"}", "1")
              .containsEntry(TRAFFIC + "totalproducerequests_total", "1")
              .containsEntry(TRAFFIC + "failedproducerequests_total", "0")
              .containsEntry(TRAFFIC + "bytesin_total", "0");
        });
  }

  @Test
  void countsFetchSessionsAndTheirEvictions() {
    run(
        2,
        Map.of("max.incremental.fetch.session.cache.slots", "2"),
        node -> {
          completeWithTopic(node);
          String open = "kafka_server_fetchsessioncache_numincrementalfetchsessions";
          String evicted = "kafka_server_fetchsessioncache_incrementalfetchsessionevictionspersec";
          for (int i = 0; i < 3; i++) {
            node.send(fetch(0).setSessionEpoch(0));
          }
          assertThat(node.samples()).containsEntry(open, "2").containsEntry(evicted, "0");
          node.pass(121);
          node.send(fetch(0).setSessionEpoch(0));
          assertThat(node.samples())
              .containsEntry(open, "2")
              .containsEntry(evicted, "1")
              .containsEntry("kafka_server_brokertopicmetrics_fetchmessageconversionspersec", "0")
              .containsEntry(
                  "kafka_server_brokertopicmetrics_producemessageconversionspersec", "0");
        });
  }

  @Test
  void countsConnectionsOfAHundredLibrariesAndTheirEnds() {
    run(
        3,
        node -> {
          node.complete();
          List<Connection> connections = new ArrayList<>();
          for (int i = 0; i < 104; i++) {
            Connection connection = node.connect();
            connections.add(connection);
            write(
                connection,
                new ApiVersionsRequestData()
                    .setClientSoftwareName("lib")
                    .setClientSoftwareVersion("v" + i % 103));
          }
          node.pass(1);
          String library =
              SOCKETS
                  + "connections{client_software_name=\"%s\","
                  + "client_software_version=\"%s\",listener=\"PLAINTEXT\"}";
          String ends = SOCKETS + "connection_close_rate{listener=\"PLAINTEXT\"}";
          assertThat(node.samples())
              .containsEntry(library.formatted("lib", "v0"), "2")
              .containsEntry(library.formatted("lib", "v1"), "1")
              .containsEntry(library.formatted("other", "other"), "3")
              .containsEntry(ends, "0");
          for (Connection each : connections) {
            each.close();
          }
          node.pass(1);
          assertThat(node.samples()).doesNotContainKey(library.formatted("lib", "v0"));
          assertThat(node.value(ends)).isBetween(104 / 11.0, 104 / 10.0);
          node.pass(12);
          assertThat(node.value(ends)).isZero();
        });
  }

  @Test
  void measuresAResponseThatWaitsBehindAFetch() {
    run(
        4,
        node -> {
          completeWithTopic(node);
          String waiting = "kafka_network_requestchannel_responsequeuesize";
          try (Connection connection = node.connect()) {
            write(connection, fetch(0).setMinBytes(1).setMaxWaitMs(5_000));
            write(connection, new MetadataRequestData());
            node.pass(1);
            assertThat(node.value(waiting)).isEqualTo(1);
            node.pass(5);
            assertThat(node.value(waiting)).isZero();
          }
          String queued = REQUESTS + "responsequeuetimems";
          assertThat(node.value(queued + "_sum{request=\"Metadata\"}")).isBetween(4_900.0, 5_100.0);
          assertThat(node.value(queued + "_sum{request=\"Fetch\"}")).isLessThan(100);
          assertThat(node.value(REQUESTS + "remotetimems_sum{request=\"Metadata\"}")).isZero();
        });
  }

  @Test
  void measuresAResponseThatItsClientReadsLate() {
    run(
        8,
        node -> {
          completeWithTopic(node);
          String sent = REQUESTS + "responsesendtimems";
          try (Connection connection = node.connect()) {
            write(connection, longMetadata(1_000));
            node.pass(3);
            assertThat(node.samples()).doesNotContainKey(sent + "_sum{request=\"Metadata\"}");
            readResponse(connection);
          }
          node.send(fetch(0));
          assertThat(node.value(sent + "_sum{request=\"Metadata\"}")).isBetween(2_900.0, 3_100.0);
          assertThat(node.value(sent + "_sum{request=\"Fetch\"}")).isLessThan(100);
          assertThat(node.samples())
              .containsEntry(sent + "_count{request=\"Fetch\"}", "1")
              .containsEntry(sent + "_count{request=\"FetchConsumer\"}", "1")
              .containsEntry(sent + "_count{request=\"FetchFollower\"}", "0")
              .containsEntry(REQUESTS + "requestqueuetimems_sum{request=\"Fetch\"}", "0")
              .containsEntry("kafka_network_requestchannel_requestqueuesize", "0");
        });
  }

  @Test
  void measuresHowLongALimitBlocksAListener() {
    run(
        9,
        Map.of("listener.name.plaintext.max.connections", "1"),
        node -> {
          node.complete();
          String blocked = "kafka_network_acceptor_acceptorblockedpercent{listener=\"PLAINTEXT\"}";
          Connection first = node.connect();
          node.pass(1);
          assertThat(node.value(blocked)).isZero();
          try (Connection _ = node.connect()) {
            node.pass(2);
            first.close();
            node.pass(1);
          }
          assertThat(node.value(blocked)).isBetween(1.9e9, 2.1e9);
        });
  }

  @Test
  void measuresTheCommandsOfTheController() {
    run(
        5,
        node -> {
          node.complete();
          String events = "kafka_controller_controllereventmanager_eventqueue";
          String errors = "kafka_controller_kafkacontroller_metadataerrorcount";
          assertThat(node.value(errors)).isZero();
          assertThat(node.value("kafka_server_raft_metrics_commit_latency_max")).isPositive();
          Controller controller = node.parts().controller();
          // A slow listener delays the response to the first command, and the second command waits.
          controller.onImage(_ -> node.pass(2));
          var _ = controller.submit(newTopic());
          node.pass(1);
          Command<String> defective =
              (image, nowMs) -> {
                throw new IllegalStateException("a defect of this test");
              };
          assertThatThrownBy(controller.submit(defective)::join)
              .hasMessageContaining("could not decide");
          assertThat(node.value(errors)).isEqualTo(1);
          assertThat(node.value(events + "timems{quantile=\"0.999\"}")).isBetween(1_000.0, 2_500.0);
          assertThat(node.value(events + "processingtimems{quantile=\"0.999\"}"))
              .isBetween(2_000.0, 3_000.0);
        });
  }

  /** The simulated quorum has no port, so this test counts in its place. */
  @Test
  void servesTheTrafficOfTheQuorum() {
    run(
        10,
        node -> {
          node.complete();
          Counters counters = node.machine().counters();
          counters.count("quorum-requests").add(3);
          counters.count("quorum-request-bytes").add(300);
          counters.count("quorum-answers").add(2);
          counters.count("quorum-answer-bytes").add(20);
          String channel = "kafka_server_raftchannelmetrics_";
          assertThat(node.samples())
              .containsEntry(channel + "request_total", "3")
              .containsEntry(channel + "incoming_byte_total", "300")
              .containsEntry(channel + "response_total", "2")
              .containsEntry(channel + "outgoing_byte_total", "20");
        });
  }

  @Test
  void measuresTheLoadsOfACoordinatorAndForgetsThem() {
    run(
        6,
        node -> {
          node.complete();
          String loads = "kafka_server_transaction_coordinator_metrics_partition_load_time_";
          assertThat(node.value(loads + "max")).isNaN();
          node.send(
              new FindCoordinatorRequestData()
                  .setKeyType((byte) 1)
                  .setCoordinatorKeys(List.of("x")));
          node.pass(5);
          assertThat(node.value(loads + "max")).isPositive();
          assertThat(node.value(loads + "avg")).isBetween(0.0, node.value(loads + "max"));
          assertThat(node.value(loads.replace("transaction", "group") + "max")).isNaN();
          node.pass(60);
          assertThat(node.value(loads + "max")).isPositive();
          node.pass(60);
          assertThat(node.value(loads + "max")).isNaN();
        });
  }

  @Test
  void measuresAnElectionAndAFollowerThatCatchesUp() {
    SimulatedWorld world = new SimulatedWorld(7, SimulationOptions.defaults());
    Map<String, String> more =
        Map.of("controller.quorum.voters", "1@n1:9093,2@n2:9093", "replica.fetch.max.bytes", "1");
    RunEnd end =
        world.run(() -> {
          SimulatedQuorum all = StartedNode.quorumOf(world, 2);
          run(
              world,
              all,
              1,
              more,
              first ->
                  run(
                      world,
                      all,
                      2,
                      more,
                      second -> {
                        elect(first, second);
                        follow(first, second);
                        sizes(first, second);
                        lag(first, second);
                      }));
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void elect(StartedNode first, StartedNode second) throws Exception {
    first.quorum().complete(null);
    first.pass(3);
    second.complete();
    first.complete();
    assertThat(first.value("kafka_server_raft_metrics_election_latency_max"))
        .isBetween(2_000.0, 30_000.0);
    double leader = first.value("kafka_server_raftmetrics_current_leader");
    assertThat(first.value("kafka_server_raftmetrics_current_vote")).isEqualTo(leader);
    assertThat(second.value("kafka_server_raftmetrics_current_vote")).isEqualTo(leader);
  }

  /** The dashboards of jmx-monitoring-stacks take the average of these values over all nodes. */
  private static void sizes(StartedNode first, StartedNode second) throws Exception {
    String cluster = "kafka_controller_kafkacontroller_";
    for (StartedNode each : List.of(first, second)) {
      assertThat(each.samples())
          .containsEntry(cluster + "activebrokercount", "2")
          .containsEntry(cluster + "globaltopiccount", "1")
          .containsEntry(cluster + "globalpartitioncount", "1");
    }
  }

  private static void lag(StartedNode first, StartedNode second) throws Exception {
    String lag = "kafka_controller_kafkacontroller_lastappliedrecordlagms";
    StartedNode active = first.parts().controller().isActive() ? first : second;
    StartedNode other = active.id() == first.id() ? second : first;
    assertThat(active.value(lag)).isZero();
    assertThat(other.value(lag)).isLessThan(500);
    first.world().cut("n1", "n2");
    first.pass(3);
    assertThat(other.value(lag)).isBetween(2_900.0, 3_500.0);
    first.world().heal("n1", "n2");
    first.pass(30);
    assertThat(other.value(lag)).isLessThan(500);
  }

  private static void follow(StartedNode first, StartedNode second) throws Exception {
    Controller controller =
        (first.parts().controller().isActive() ? first : second).parts().controller();
    var _ = controller.submit(newTopic()).join();
    first.pass(1);
    StartedNode leader = first.parts().replicas().all().isEmpty() ? second : first;
    StartedNode follower = leader.id() == first.id() ? second : first;
    for (int i = 0; i < 100; i++) {
      leader.send(produce(0));
    }
    assertThat(follower.samples()).containsEntry(LAG, "0").containsEntry(FETCH_RATE, "0");
    follower.machine().disk().slowDown(DelayRange.ofMicros(SLOW_MICROS, SLOW_MICROS));
    var both =
        new AlterPartitionReassignments.Target(
            new TopicPartition("t", 0), Optional.of(List.of(leader.id(), follower.id())));
    var _ = controller.submit(new AlterPartitionReassignments(List.of(both), true)).join();
    first.pass(4);
    assertThat(follower.value(LAG)).isBetween(1.0, 99.0);
    follower.machine().disk().heal();
    first.pass(30);
    assertThat(follower.value(LAG)).isZero();
    double written = leader.value(TRAFFIC + "bytesin_total");
    assertThat(leader.value(TRAFFIC + "replicationbytesout_total")).isEqualTo(written);
    assertThat(follower.value(TRAFFIC + "replicationbytesin_total")).isEqualTo(written);
    assertThat(leader.value(TRAFFIC + "bytesout_total")).isZero();
    // A leader without new records responds twice in a second.
    assertThat(follower.value(FETCH_RATE)).isBetween(1.5, 2.5);
    assertThat(leader.value("kafka_server_fetchsessioncache_numincrementalfetchsessions"))
        .isEqualTo(1);
  }

  private static void completeWithTopic(StartedNode node) throws Exception {
    node.complete();
    var _ = node.parts().controller().submit(newTopic()).join();
    node.pass(1);
  }

  /** Asks for topics that do not exist. The response has their names, too. */
  private static MetadataRequestData longMetadata(int topics) {
    MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(false);
    for (int i = 0; i < topics; i++) {
      request.topics().add(new MetadataRequestTopic().setName("x".repeat(200) + i));
    }
    return request;
  }

  private static void readResponse(Connection connection) throws IOException {
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    fill(length, connection);
    fill(ByteBuffer.allocate(length.getInt(0)), connection);
  }

  private static void fill(ByteBuffer target, Connection connection) throws IOException {
    while (target.hasRemaining()) {
      assertThat(connection.read(target)).isPositive();
    }
  }

  private static FetchRequestData fetch(int partition) {
    FetchPartition wanted = new FetchPartition().setPartition(partition).setPartitionMaxBytes(1024);
    return new FetchRequestData()
        .setTopics(List.of(new FetchTopic().setTopicId(TOPIC_ID).setPartitions(List.of(wanted))));
  }
}
