package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.fixtures.TransactionalClient;
import io.barnabas.replica.Replica;
import io.barnabas.reports.Query;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import io.barnabas.reports.node.NodeQuery;
import io.barnabas.reports.node.NodeReport;
import io.barnabas.reports.node.Rates;
import io.barnabas.reports.node.SamplesQuery;
import io.barnabas.reports.node.SamplesReport.Sample;
import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.reports.replicas.PartitionRetention.Compaction;
import io.barnabas.reports.replicas.PartitionRetention.Deletion;
import io.barnabas.reports.replicas.PartitionsQuery;
import io.barnabas.reports.replicas.ReplicaReport;
import io.barnabas.reports.replicas.RetentionQuery;
import io.barnabas.reports.replicas.TopicsQuery;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** The reports of whole nodes, in simulated time. */
class DiagnosticsTest {
  private static final long MINUTE_MS = 60_000;
  private static final int SEGMENT_BYTES = 1 << 20;

  private static <R> R ask(TestClient client, Query<R> query) throws IOException {
    var request = OperationFields.toDescribeClusterRequest(query);
    DescribeClusterResponseData response =
        client.call(ApiKeys.DESCRIBE_CLUSTER, 2, request, DescribeClusterResponseData.class);
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
    return OperationFields.response(response, query).orElseThrow();
  }

  private record Standalone(SimulatedWorld world, TestClient client) {
    Uuid topic(String name, String... settings) throws IOException {
      Map<String, String> configs = new TreeMap<>(Map.of("segment.bytes", "" + SEGMENT_BYTES));
      for (int i = 0; i < settings.length; i += 2) {
        configs.put(settings[i], settings[i + 1]);
      }
      return Requests.createTopic(client, name, 1, configs);
    }

    void write(Uuid topic, long ageMs, int bytes) throws IOException {
      SimpleRecord record = new SimpleRecord(nowMs() - ageMs, new byte[1], new byte[bytes]);
      assertThat(
              Requests.produce(
                      client, topic, 0, -1, MemoryRecords.withRecords(Compression.NONE, record))
                  .errorCode())
          .isZero();
    }

    /** Writes two segments. */
    Uuid rolled(String name, String... settings) throws IOException {
      Uuid topic = topic(name, settings);
      write(topic, 0, SEGMENT_BYTES * 2 / 3);
      write(topic, 0, SEGMENT_BYTES * 2 / 3);
      return topic;
    }

    PartitionRetention retention(String topic) throws IOException {
      return ask(client, new RetentionQuery(topic, OptionalInt.empty())).partitions().getFirst();
    }

    Compaction.State compaction(String topic) throws IOException {
      return retention(topic).compaction().orElseThrow().state();
    }

    long nowMs() {
      return world.clock().wallTimeMillis();
    }

    void pass(long millis) {
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  private interface Body {
    void run(Standalone node) throws Exception;
  }

  private static void standalone(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          NodeSettings settings =
              NodeCatalog.SETTINGS.parse(Map.of("log.dirs", "/data", "node.id", "1"));
          try (Node node = Node.start(world, settings, new NodeWatch());
              TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
            body.run(new Standalone(world, client));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void retentionDoesWhatItsReportSays() {
    standalone(node -> {
      String hour = "" + 60 * MINUTE_MS;
      node.topic("empty");
      node.write(node.topic("young"), 0, 10);
      node.write(node.topic("endless", "retention.ms", "-1"), 0, 10);
      node.write(node.topic("future", "retention.ms", "1"), -30 * MINUTE_MS, 10);
      node.write(node.topic("expired", "retention.ms", hour), 90 * MINUTE_MS, 10);
      Uuid mixed = node.topic("mixed", "retention.ms", hour);
      node.write(mixed, 90 * MINUTE_MS, 10);
      node.write(mixed, 0, 10);
      node.write(node.topic("large", "retention.bytes", "100"), 0, 1_000);
      node.rolled("surplus", "retention.bytes", "100");
      node.rolled("partly", "retention.bytes", "" + SEGMENT_BYTES);
      Map<String, Deletion> expected =
          new TreeMap<>(
              Map.of(
                  "empty", Deletion.EMPTY,
                  "young", Deletion.WITHIN_LIMITS,
                  "endless", Deletion.NO_LIMIT,
                  "future", Deletion.FUTURE_TIMESTAMP,
                  "expired", Deletion.NEXT_CHECK,
                  "mixed", Deletion.ACTIVE_SEGMENT,
                  "large", Deletion.ACTIVE_SEGMENT,
                  "surplus", Deletion.NEXT_CHECK,
                  "partly", Deletion.PARTLY_RETAINED));
      for (Map.Entry<String, Deletion> each : expected.entrySet()) {
        assertThat(node.retention(each.getKey()).deletion())
            .as(each.getKey())
            .isEqualTo(each.getValue());
      }

      long checkMs = node.retention("expired").nextCheckMs();
      node.pass(checkMs - 2_000 - node.nowMs());
      assertThat(node.retention("expired").logStartOffset()).isZero();
      node.pass(4_000);
      for (Map.Entry<String, Deletion> each : expected.entrySet()) {
        assertThat(node.retention(each.getKey()).logStartOffset() > 0)
            .as(each.getKey())
            .isEqualTo(each.getValue() == Deletion.NEXT_CHECK);
      }
      assertThat(node.retention("young").nextCheckMs())
          .isBetween(checkMs + 4 * MINUTE_MS, checkMs + 6 * MINUTE_MS);
    });
  }

  @Test
  void theActiveSegmentRollsWhenItsReportSays() {
    standalone(node -> {
      Uuid topic = node.topic("t", "segment.ms", "" + MINUTE_MS);
      node.write(topic, 0, 10);
      long rollsMs = node.retention("t").rollsAfterMs().orElseThrow();
      node.write(topic, node.nowMs() - rollsMs, 10);
      assertThat(node.retention("t").segments()).isEqualTo(1);
      node.write(topic, node.nowMs() - rollsMs - 1, 10);
      assertThat(node.retention("t").segments()).isEqualTo(2);
    });
  }

  @Test
  void compactionDoesWhatItsReportSays() {
    standalone(node -> {
      node.write(node.topic("active", "cleanup.policy", "compact"), 0, 10);
      node.rolled("due", "cleanup.policy", "compact");
      node.rolled("young", "cleanup.policy", "compact", "min.compaction.lag.ms", "3600000");
      node.rolled("ratio", "cleanup.policy", "compact", "min.cleanable.dirty.ratio", "1");
      assertThat(node.retention("active").deletion()).isEqualTo(Deletion.NO_DELETE_POLICY);
      assertThat(node.compaction("due")).isEqualTo(Compaction.State.DUE);

      node.pass(MINUTE_MS);
      assertThat(node.retention("due").compaction().orElseThrow().firstDirtyOffset()).isOne();
      assertThat(node.compaction("due")).isEqualTo(Compaction.State.ACTIVE_SEGMENT);
      assertThat(node.compaction("active")).isEqualTo(Compaction.State.ACTIVE_SEGMENT);
      assertThat(node.compaction("young")).isEqualTo(Compaction.State.MIN_COMPACTION_LAG);
      assertThat(node.compaction("ratio")).isEqualTo(Compaction.State.DIRTY_RATIO);
    });
  }

  @Test
  void aSteadyLoadShowsInRatesSamplesAndGrowth() {
    standalone(node -> {
      node.write(node.topic("large"), 0, 900_000);
      Uuid growing = node.topic("growing");
      node.pass(10_000);
      for (int second = 0; second < 60; second++) {
        node.write(growing, 0, 10_000);
        node.pass(1_000);
      }
      NodeReport report = ask(node.client(), new NodeQuery());
      assertThat(report.rates().bytesInPerSecond()).isCloseTo(10_000, withinPercentage(15));
      assertThat(report.busiest())
          .extracting(NodeReport.TopicRates::topic)
          .containsExactly("growing");
      DiskReport disk = report.disks().getFirst();
      assertThat(disk.largest())
          .extracting(DiskReport.TopicUsage::topic)
          .containsExactly("large", "growing");
      assertThat(disk.fastestGrowing())
          .extracting(DiskReport.TopicUsage::topic)
          .containsExactly("growing");
      assertThat(disk.growthBytesPerSecond()).isCloseTo(10_000, withinPercentage(15));
      assertThat(disk.untilFullMs().orElseThrow())
          .isCloseTo(disk.usableBytes().orElseThrow() / 10, withinPercentage(20));

      Sample sample = ask(node.client(), new SamplesQuery(0, 1)).samples().getFirst();
      assertThat(sample.recordsInPerSecond()).isCloseTo(1, withinPercentage(25));
      assertThat(sample.requestsPerSecond()).isCloseTo(1, withinPercentage(25));
      assertThat(sample.errorsPerSecond()).isZero();
      assertThat(sample.produceP99Ms()).isPresent();
      assertThat(sample.fetchP99Ms()).isEmpty();
      assertThat(sample.bytes()).isBetween(1_400_000L, disk.bytes());
    });
  }

  @Test
  void samplesCoverOneHourEvenAfterTheClockWasSetBack() {
    standalone(node -> {
      for (int i = 0; i < 14; i++) {
        node.pass(5 * MINUTE_MS);
        assertThat(ask(node.client(), new NodeQuery()).rates()).isEqualTo(Rates.NONE);
      }
      SamplesQuery all = new SamplesQuery(0, Integer.MAX_VALUE);
      assertThat(ask(node.client(), all).samples())
          .hasSize(720)
          .allMatch(each -> each.timeMs() % 5_000 == 0);
      node.world().jumpWallClock(-10 * MINUTE_MS);
      node.pass(MINUTE_MS);
      assertThat(ask(node.client(), all).samples())
          .extracting(Sample::timeMs)
          .isSorted()
          .doesNotHaveDuplicates()
          .allMatch(timeMs -> timeMs <= node.nowMs() + 5_000);
    });
  }

  @Test
  void aLeaderKnowsWhereASilentFollowerStands() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int leader = cluster.controller();
          int silent = cluster.other();
          Uuid topic =
              cluster.createTopic(
                  Requests.topicOn("t", List.of(leader, silent, 6 - leader - silent), Map.of()));
          try (TestClient client = cluster.client(leader)) {
            assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
            cluster.silence(silent);
            assertThat(Requests.produce(client, topic, 0, 1, 10)).isEqualTo(Errors.NONE);
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
            ReplicaReport report = replica(client);
            assertThat(report.highWatermark()).isOne();
            assertThat(report.logEndOffset()).isEqualTo(2);
            assertThat(report.followers()).hasSize(2);
            for (ReplicaReport.Follower follower : report.followers()) {
              boolean isSilent = follower.node() == silent;
              assertThat(follower.logEndOffset()).hasValue(isSilent ? 1 : 2);
              assertThat(follower.sinceCaughtUpMs() >= 1_000).isEqualTo(isSilent);
              assertThat(follower.sinceFetchMs().orElse(0) >= 1_000).isEqualTo(isSilent);
            }
          }
        });
  }

  @Test
  void aFollowerWithAFullDiskAndItsLeaderBothSaySo() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          Uuid topic = cluster.createTopic(Requests.topicOn("t", List.of(1, 2, 3), Map.of()));
          SimulatedDisk disk = cluster.world().machine(SimulatedCluster.machine(3)).disk();
          try (TestClient leader = cluster.client(1);
              TestClient follower = cluster.client(3)) {
            cluster.await(
                "it leads",
                5_000,
                () -> cluster.parts(1).replicas().all().stream().anyMatch(Replica::isLeader));
            assertThat(Requests.produce(leader, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
            disk.resize(0);
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(2));
            assertThat(Requests.produce(leader, topic, 0, 1, 10_000)).isEqualTo(Errors.NONE);
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(5));
            assertThat(replica(follower).disk()).isEqualTo(DiskState.FULL);
            assertThat(replica(follower).fetchError()).isPresent();
            assertThat(replica(leader).followers())
                .filteredOn(ReplicaReport.Follower::isRefusing)
                .extracting(ReplicaReport.Follower::node)
                .containsExactly(3);

            disk.resize(1L << 30);
            cluster.await(
                "it is in sync",
                60_000,
                () -> cluster.newest().partition(topic, 0).orElseThrow().isr().size() == 3);
            assertThat(replica(follower).fetchError()).isEmpty();
          }
        });
  }

  @Test
  void anOpenTransactionBlocksCompaction() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          Uuid topic =
              cluster.createTopic(
                  Requests.topicOn("t", List.of(1), Map.of("cleanup.policy", "compact")));
          TransactionalClient producer = new TransactionalClient(cluster, "open");
          producer.initialise();
          producer.write("t", 0, "value");
          try (TestClient client = cluster.client(1)) {
            // So much newer than the transaction's record that it begins a segment.
            SimpleRecord record =
                new SimpleRecord(
                    cluster.world().clock().wallTimeMillis(), new byte[1], new byte[1]);
            assertThat(
                    Requests.produce(
                            client,
                            topic,
                            0,
                            -1,
                            MemoryRecords.withRecords(Compression.NONE, record))
                        .errorCode())
                .isZero();
            assertThat(new Standalone(cluster.world(), client).compaction("t"))
                .isEqualTo(Compaction.State.OPEN_TRANSACTION);
            assertThat(replica(client).lastStableOffset()).isZero();
          }
        });
  }

  private static ReplicaReport replica(TestClient client) throws IOException {
    return ask(client, PartitionsQuery.of("t", 0)).partitions().getFirst().log().orElseThrow();
  }

  @Test
  void aNodeWhoseDiskHangsStillReports() {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          int victim = cluster.other();
          Uuid topic =
              cluster.createTopic(
                  Requests.topicOn("t", List.of(victim, cluster.controller()), Map.of()));
          try (TestClient producer = cluster.client(victim);
              TestClient client = cluster.client(victim)) {
            cluster.await(
                "it leads",
                5_000,
                () -> cluster.parts(victim).replicas().all().stream().anyMatch(Replica::isLeader));
            cluster
                .world()
                .machine(SimulatedCluster.machine(victim))
                .disk()
                .slowDown(DelayRange.ofMicros(60_000_000, 60_000_000));
            var _ =
                cluster
                    .world()
                    .threads()
                    .startVirtual(
                        "producer",
                        () ->
                            assertThatThrownBy(() -> Requests.produce(producer, topic, 0, -1, 10))
                                .isInstanceOf(IOException.class));
            cluster.await(
                "another node leads",
                10_000,
                () -> cluster.newest().partition(topic, 0).orElseThrow().leader() != victim);

            assertThat(ask(client, new NodeQuery()).disks().getFirst().state())
                .isEqualTo(DiskState.HUNG);
            assertThat(replica(client).disk()).isEqualTo(DiskState.HUNG);
            assertThat(ask(client, new TopicsQuery("", "")).topics()).hasSize(1);
            assertThat(ask(client, new RetentionQuery("t", OptionalInt.empty())).omitted())
                .isZero();
          }
        });
  }
}
