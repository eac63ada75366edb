package io.barnabas.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/** Checks of the replicas' files on three nodes that were taken over. */
final class TakenOverFiles {
  private TakenOverFiles() {}

  /** Kafka's compaction has left gaps and an empty segment, and none is taken for the log's end. */
  static void assertCompactionIsNoLoss(TakeoverCluster cluster, int node) throws IOException {
    assertThat(Segments.of(cluster, node, Applications.PROFILES).kept().hasEmptySecond()).isTrue();
    for (String topic : List.of(Applications.PROFILES, Applications.OFFSETS)) {
      Segments own = Segments.of(cluster, node, topic);
      assertThat(own.kept().hasGap()).as("a gap in Kafka's " + topic).isTrue();
      assertThat(own.hasGap()).as("a gap in the node's " + topic).isFalse();
    }
  }

  /** Only Kafka 2.8 writes the formats v0 and v1. */
  static void assertOldFormatsAgree(TakeoverCluster cluster, KafkaRelease release)
      throws IOException {
    if (release != KafkaRelease.ZOOKEEPER_2_8) {
      return;
    }
    Segments kafkas = Segments.of(cluster, 1, Applications.LEGACY).kept();
    assertThat(kafkas.files()).hasSize(1);
    assertThat(Segments.of(cluster, 2, Applications.LEGACY).kept().files()).hasSizeGreaterThan(3);
    for (int id : cluster.ids()) {
      assertThat(Segments.of(cluster, id, Applications.LEGACY).recordsFrom(0))
          .as("node " + id)
          .hasSize(18)
          .isEqualTo(kafkas.recordsFrom(0));
    }
  }

  /** From the log's start on, all have the records of node 3. */
  static void assertReplicasAgree(TakeoverCluster cluster, String topic) throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    long start;
    try (var consumer = cluster.clients().consumer(Map.of())) {
      start = Objects.requireNonNull(consumer.beginningOffsets(List.of(partition)).get(partition));
    }
    List<String> whole = Segments.of(cluster, 3, topic).recordsFrom(start);
    for (int id : cluster.ids()) {
      assertThat(Segments.of(cluster, id, topic).recordsFrom(start))
          .as("%s on node %s", topic, id)
          .isNotEmpty()
          .isEqualTo(whole);
    }
  }

  /** Returns when all nodes have compacted one of Kafka's segments, and deleted another. */
  static void replaceLinkedSegments(TakeoverCluster cluster, Applications applications)
      throws Exception {
    for (int id : cluster.ids()) {
      assertThat(Segments.of(cluster, id, Applications.PAYMENTS).isFirstLinked()).isTrue();
    }
    applications.writeProfiles();
    var payments = new TopicPartition(Applications.PAYMENTS, 0);
    // This stands for the high watermark.
    var all = RecordsToDelete.beforeOffset(-1);
    applications.admin().deleteRecords(Map.of(payments, all)).all().get();
    for (int id : cluster.ids()) {
      for (String topic : List.of(Applications.PROFILES, Applications.PAYMENTS)) {
        Segments own = Segments.of(cluster, id, topic);
        Until.holds("Kafka's first segment has left " + own, () -> !own.isFirstLinked());
      }
    }
  }
}
