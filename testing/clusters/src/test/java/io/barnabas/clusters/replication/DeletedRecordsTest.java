package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deleted records stay deleted, whichever node leads. */
class DeletedRecordsTest {
  private static final int NODES = 3;
  private static final int SOON_MS = 10_000;

  /** Shorter than the interval of any periodic check. */
  private static final long AT_ONCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void theNextLeaderDoesNotHaveThem(long seed) {
    SimulatedCluster.run(
        seed,
        NODES,
        cluster -> {
          int leader = cluster.other();
          int controller = cluster.controller();
          Uuid topic;
          try (TestClient client = cluster.client(leader)) {
            topic =
                Requests.createTopicOn(
                    client, "t", List.of(leader, controller, 6 - leader - controller));
            cluster.await(
                "the leader has opened its log",
                SOON_MS,
                () -> fetched(client, topic, 0) != Errors.NOT_LEADER_OR_FOLLOWER);
            for (int i = 0; i < 3; i++) {
              assertThat(Requests.produce(client, topic, 0, -1, 10)).isEqualTo(Errors.NONE);
            }
            // Lets the followers get all pending news, so that no other event triggers the next.
            cluster.world().threads().sleep(AT_ONCE_NANOS);
            long began = cluster.world().clock().nanoTime();
            DeleteRecordsPartitionResult response = delete(client, 2);
            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
            assertThat(response.lowWatermark()).isEqualTo(2);
            assertThat(cluster.world().clock().nanoTime() - began).isLessThan(AT_ONCE_NANOS);
          }
          cluster.kill(leader);
          cluster.await(
              "another one leads",
              SOON_MS,
              () -> {
                int next = cluster.image(controller).partition(topic, 0).orElseThrow().leader();
                return next >= 0 && next != leader;
              });
          int next = cluster.image(controller).partition(topic, 0).orElseThrow().leader();
          try (TestClient client = cluster.client(next)) {
            cluster.await(
                "it answers",
                SOON_MS,
                () -> fetched(client, topic, 2) != Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(fetched(client, topic, 2)).isEqualTo(Errors.NONE);
            assertThat(fetched(client, topic, 1)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
          }
        });
  }

  private static DeleteRecordsPartitionResult delete(TestClient client, long offset)
      throws IOException {
    DeleteRecordsTopic topic =
        new DeleteRecordsTopic()
            .setName("t")
            .setPartitions(
                List.of(new DeleteRecordsPartition().setPartitionIndex(0).setOffset(offset)));
    return client
        .call(
            ApiKeys.DELETE_RECORDS,
            2,
            new DeleteRecordsRequestData().setTimeoutMs(SOON_MS).setTopics(List.of(topic)),
            DeleteRecordsResponseData.class)
        .topics()
        .find("t")
        .partitions()
        .find(0);
  }

  private static Errors fetched(TestClient client, Uuid topic, long offset) {
    try {
      return Errors.forCode(Requests.fetch(client, topic, 0, offset, 0).errorCode());
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
