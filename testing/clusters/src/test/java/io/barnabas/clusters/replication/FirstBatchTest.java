package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/**
 * A producer has several batches under way to a partition that does not know it. A node refuses the
 * first of them, and leads the partition when the next ones come.
 */
class FirstBatchTest {
  private static final int FIRST = 1;
  private static final int NEXT = 2;
  private static final long PRODUCER = 7;

  private interface Body {
    void run(Writer writer) throws IOException;
  }

  /** Writes batches of two records to the node NEXT, which is a follower at first. */
  private record Writer(SimulatedCluster cluster, TestClient client, Uuid topic) {
    Errors write(int sequence) throws IOException {
      List<String> values = List.of("v" + sequence, "v" + (sequence + 1));
      return Errors.forCode(
          Requests.produce(client, topic, 0, PRODUCER, sequence, values).errorCode());
    }

    void letItLead() {
      cluster.stop(FIRST);
      cluster.await(
          "the follower leads",
          10_000,
          () -> cluster.parts(NEXT).replicas().require(topic, 0).isLeader());
    }
  }

  private static void run(Body body) {
    SimulatedCluster.run(
        1,
        3,
        cluster -> {
          Uuid topic = cluster.createTopic(Requests.topicOn("t", List.of(1, 2, 3), Map.of()));
          cluster.await(
              "it follows", 10_000, () -> !cluster.parts(NEXT).replicas().all().isEmpty());
          try (TestClient client = cluster.client(NEXT)) {
            body.run(new Writer(cluster, client, topic));
          }
        });
  }

  @Test
  void theLaterBatchesAreRefusedUntilTheFirstComesAgain() {
    run(writer -> {
      assertThat(writer.write(0)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      writer.letItLead();
      assertThat(writer.write(2)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(writer.write(4)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(List.of(writer.write(0), writer.write(2), writer.write(4)))
          .containsOnly(Errors.NONE);
      assertThat(Requests.fetchAll(writer.client(), writer.topic(), 0))
          .extracting(Requests.Fetched::value)
          .containsExactly("v0", "v1", "v2", "v3", "v4", "v5");
    });
  }

  @Test
  void aNewBatchIsRefusedAlsoBehindARepeatedOne() {
    run(writer -> {
      assertThat(List.of(writer.write(0), writer.write(2), writer.write(0)))
          .containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
      writer.letItLead();
      assertThat(writer.write(4)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(List.of(writer.write(0), writer.write(2), writer.write(4)))
          .containsOnly(Errors.NONE);
    });
  }

  @Test
  void aBatchIsTakenAtItsSecondTryIfTheOneBeforeItNeverComes() {
    run(writer -> {
      assertThat(writer.write(10)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      writer.letItLead();
      assertThat(writer.write(12)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(writer.write(12)).isEqualTo(Errors.NONE);
    });
  }

  @Test
  void aBatchIsTakenAtOnceIfAnotherLeaderHasTakenTheOneBeforeIt() {
    run(writer -> {
      assertThat(writer.write(0)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
      try (TestClient leader = writer.cluster().client(FIRST)) {
        Writer there = new Writer(writer.cluster(), leader, writer.topic());
        assertThat(there.write(0)).isEqualTo(Errors.NONE);
      }
      writer.letItLead();
      assertThat(writer.write(2)).isEqualTo(Errors.NONE);
    });
  }
}
