package io.barnabas.console;

import static io.barnabas.console.StartedNode.newTopic;
import static io.barnabas.console.StartedNode.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.StartupException;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.junit.jupiter.api.Test;

/** The console of a whole node in the simulated world. */
class ConsoleTest {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Longer than a disk may take before it counts as hung. */
  private static final long NOTICED_NANOS = 2 * SECOND_NANOS;

  private static final int HANGS_MICROS = 20_000_000;

  @Test
  void respondsWithoutAQuorum() {
    run(
        1,
        node -> {
          assertThat(node.get("/live").status()).isEqualTo(200);
          node.world().threads().sleep(SECOND_NANOS);
          assertThat(node.get("/ready"))
              .isEqualTo(
                  new Page(
                      503,
                      "Node 1 belongs to no cluster yet: a new one begins once all of its"
                          + " controllers run.\n"));
          assertThat(node.get("/status").body()).startsWith("{\"node\":1,\"state\":\"starts\",");
          assertThat(node.get("/metrics").body())
              .contains("\nkafka_server_kafkaserver_brokerstate 1\n");
          node.complete();
          assertThat(node.get("/ready")).isEqualTo(new Page(200, "The node serves clients.\n"));
          assertThat(node.get("/metrics").body())
              .contains("\nkafka_server_kafkaserver_brokerstate 3\n")
              .contains("\nbarnabas_network_buffer_bytes 0\n")
              .contains("\nkafka_controller_kafkacontroller_activecontrollercount 1\n");
        });
  }

  @Test
  void respondsWithAHungDisk() {
    run(
        2,
        node -> {
          node.complete();
          node.machine().disk().slowDown(DelayRange.ofMicros(HANGS_MICROS, HANGS_MICROS));
          var _ = node.watch().parts().orElseThrow().controller().submit(newTopic());
          node.world().threads().sleep(NOTICED_NANOS);
          long began = node.world().clock().nanoTime();
          assertThat(node.get("/live").status()).isEqualTo(200);
          assertThat(node.get("/ready")).isEqualTo(new Page(503, "A disk of the node is hung.\n"));
          assertThat(node.get("/status").body()).contains("\"diskHung\":true");
          assertThat(node.get("/metrics").body())
              .contains("\nbarnabas_log_directory_unanswered_seconds{directory=\"/data\"} ");
          assertThat(node.world().clock().nanoTime() - began).isLessThan(SECOND_NANOS);
          node.machine().disk().heal();
        });
  }

  @Test
  void servesTheNamesOfMonitoringStacksWithTheSameValues() {
    run(
        4,
        node -> {
          node.complete();
          NodeParts parts = node.watch().parts().orElseThrow();
          var _ = parts.controller().submit(newTopic()).join();
          parts.replicas().traffic().add("t", TrafficCounters.Kind.BYTES_IN, 7);
          node.send(new MetadataRequestData());
          node.send(new FetchRequestData());
          node.world().threads().sleep(60 * SECOND_NANOS);
          String requests = "kafka_network_requestmetrics_requestspersec";
          Map<String, String> page = node.samples();
          assertThat(page)
              .containsEntry("kafka_server_brokertopicmetrics_bytesinpersec{topic=\"t\"}", "7")
              .containsEntry("kafka_server_brokertopicmetrics_bytesin_total{topic=\"t\"}", "7")
              .containsEntry(requests + "{request=\"FetchConsumer\"}", "1")
              .containsEntry(requests + "{request=\"FetchFollower\"}", "0")
              .containsEntry("kafka_server_raft_metrics_current_leader", "1")
              .containsEntry("kafka_broker_info{address=\"n1:9092\",id=\"1\"}", "1")
              .containsEntry(requests + "{request=\"Metadata\",version=\"13\"}", "1");
          String listener = "{listener=\"PLAINTEXT\"}";
          String handlers = "kafka_server_kafkarequesthandlerpool_requesthandleravgidle";
          Map.of(
                  handlers + "percent_oneminuterate",
                  handlers + "_percent",
                  "kafka_network_socketserver_networkprocessoravgidlepercent",
                  "kafka_network_socketserver_networkprocessoravgidle_percent",
                  "kafka_server_socketservermetrics_connection_count" + listener,
                  "kafka_server_socket_server_metrics_connection_count" + listener,
                  "kafka_server_socketservermetrics_connection_creation_rate" + listener,
                  "kafka_server_socket_server_metrics_connection_accept_rate" + listener)
              .forEach((second, first) ->
                  assertThat(page.get(second)).as(second).isNotNull().isEqualTo(page.get(first)));
        });
  }

  @Test
  void countsClassicGroupsByState() {
    run(
        5,
        node -> {
          node.complete();
          String groups = "kafka_coordinator_group_groupmetadatamanager_numgroups";
          assertThat(node.samples()).containsEntry(groups, "0");
          var _ = node.watch().parts().orElseThrow().controller().submit(newTopic()).join();
          node.send(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g")));
          node.world().threads().sleep(5 * SECOND_NANOS);
          OffsetCommitRequestTopic topic =
              new OffsetCommitRequestTopic()
                  .setTopicId(new Uuid(1, 7))
                  .setPartitions(List.of(new OffsetCommitRequestPartition()));
          node.send(new OffsetCommitRequestData().setGroupId("g").setTopics(List.of(topic)));
          assertThat(node.samples())
              .containsEntry(groups, "1")
              .containsEntry(groups + "empty", "1")
              .containsEntry(groups + "stable", "0");
        });
  }

  @Test
  void servesTheUseOfAQuotaUnderTheNameOfItsResource() {
    run(
        6,
        node -> {
          node.complete();
          EntryData quota =
              new EntryData()
                  .setEntity(
                      List.of(new EntityData().setEntityType("client-id").setEntityName("c")))
                  .setOps(List.of(new OpData().setKey("request_percentage").setValue(50)));
          node.send(new AlterClientQuotasRequestData().setEntries(List.of(quota)));
          // Only a request that waits for the disk takes time in the simulated world, and not each
          // does.
          for (int percentage = 51; percentage <= 70; percentage++) {
            quota.ops().getFirst().setValue(percentage);
            node.send(new AlterClientQuotasRequestData().setEntries(List.of(quota)));
          }
          String client = "{user=\"\",client_id=\"c\"}";
          assertThat(node.samples())
              .containsKey("kafka_server_request_request_time" + client)
              .containsEntry("kafka_server_request_throttle_time" + client, "0")
              .doesNotContainKey("kafka_server_produce_byte_rate" + client);
        });
  }

  @Test
  void onlyAnAddressThatWasGivenIsNeeded() {
    SimulatedWorld world = new SimulatedWorld(3, SimulationOptions.defaults());
    assertThat(
            world.run(() -> {
              NodeSettings usual = ConsoleSettings.CATALOG.parse(Map.of("log.dirs", "/data"));
              NodeSettings given =
                  ConsoleSettings.CATALOG.parse(
                      Map.of("log.dirs", "/data", "http.listener", "http://127.0.0.1:9404"));
              NodeSettings none =
                  ConsoleSettings.CATALOG.parse(Map.of("log.dirs", "/data", "http.listener", ""));
              try (Console first = Console.start(world, usual, new NodeWatch());
                  Console second = Console.start(world, usual, new NodeWatch());
                  Console without = Console.start(world, none, new NodeWatch())) {
                assertThat(first.address()).isPresent();
                assertThat(second.address()).isEmpty();
                assertThat(without.address()).isEmpty();
                assertThatThrownBy(() -> Console.start(world, given, new NodeWatch()))
                    .isInstanceOf(StartupException.class)
                    .hasMessageStartingWith(
                        "The address 127.0.0.1:9404 of http.listener cannot be used: ");
              }
            }))
        .isEqualTo(RunEnd.FINISHED);
  }
}
