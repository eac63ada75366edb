package io.barnabas.clusters.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/**
 * Logs and data directories have identity hash codes, which a seed does not decide. With this many
 * of them, an order that comes from those is hardly ever the same twice.
 */
class RepeatableRunTest {
  private static final int LEADER = 1;
  private static final int FOLLOWER = 2;
  private static final int SOON_MS = 20_000;
  private static final Map<String, String> SETTINGS = Map.of("log.dirs", "/a,/b,/c,/d,/e,/f");
  private static final List<String> TOPICS =
      IntStream.range(0, 12).mapToObj(index -> "t" + index).toList();

  @Test
  void aFollowerStopsAfterRecordsWereDeleted() {
    assertRepeats(RepeatableRunTest::deleteRecords);
  }

  @Test
  void aFollowerStopsAfterManyMovesHaveBegun() {
    assertRepeats(RepeatableRunTest::moveAll);
  }

  private static void assertRepeats(SimulatedCluster.Body body) {
    List<Long> hashes = new ArrayList<>();
    SimulatedCluster.Body run =
        cluster -> {
          fill(cluster);
          body.run(cluster);
          cluster.stop(FOLLOWER);
          hashes.add(cluster.world().traceHash());
        };
    SimulatedCluster.run(1, 3, SETTINGS, run);
    SimulatedCluster.run(1, 3, SETTINGS, run);
    assertThat(hashes.get(1))
        .as("the trace, which -Dsimulation.traces writes")
        .isEqualTo(hashes.get(0));
  }

  private static void fill(SimulatedCluster cluster) throws IOException {
    try (TestClient client = cluster.client(LEADER)) {
      for (String name : TOPICS) {
        Uuid topic = Requests.createTopicOn(client, name, List.of(LEADER, FOLLOWER));
        assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
      }
    }
  }

  private static void deleteRecords(SimulatedCluster cluster) throws IOException {
    var request = new DeleteRecordsRequestData().setTimeoutMs(SOON_MS);
    var partitions = List.of(new DeleteRecordsPartition().setOffset(1));
    for (String name : TOPICS) {
      request.topics().add(new DeleteRecordsTopic().setName(name).setPartitions(partitions));
    }
    try (TestClient client = cluster.client(LEADER)) {
      var response =
          client.call(ApiKeys.DELETE_RECORDS, 2, request, DeleteRecordsResponseData.class);
      assertThat(response.topics())
          .hasSameSizeAs(TOPICS)
          .extracting(topic -> topic.partitions().find(0).lowWatermark())
          .containsOnly(1L);
    }
  }

  private static void moveAll(SimulatedCluster cluster) throws IOException {
    var target = new AlterReplicaLogDir().setPath("/a");
    for (String name : TOPICS) {
      target.topics().add(new AlterReplicaLogDirTopic().setName(name).setPartitions(List.of(0)));
    }
    var request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(target);
    try (TestClient client = cluster.client(FOLLOWER)) {
      var response =
          client.call(
              ApiKeys.ALTER_REPLICA_LOG_DIRS, 2, request, AlterReplicaLogDirsResponseData.class);
      assertThat(response.results())
          .hasSameSizeAs(TOPICS)
          .extracting(topic -> Errors.forCode(topic.partitions().getFirst().errorCode()))
          .containsOnly(Errors.NONE);
    }
  }
}
