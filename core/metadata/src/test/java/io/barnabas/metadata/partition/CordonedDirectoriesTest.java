package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Clusters;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.topic.ManualAssignment;
import io.barnabas.metadata.topic.ReplicaPlacer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.junit.jupiter.api.Test;

/** Log directories that take no new replicas (KIP-1066), and where new ones go. */
class CordonedDirectoriesTest {
  private static final Uuid FIRST = new Uuid(4, 1);
  private static final Uuid SECOND = new Uuid(4, 2);
  private static final Uuid TOPIC = new Uuid(3, 1);

  /** Brokers 1 and 2, of which the first has two directories. */
  private static ClusterImage cluster() {
    ClusterImage image = Clusters.ofBrokers(2);
    MetadataRecord.BrokerImage broker = image.broker(1).orElseThrow();
    return image.apply(
        List.of(
            new MetadataRecord.BrokerRegistered(
                broker.withDirectories(List.of(FIRST, SECOND), List.of()))));
  }

  private static ClusterImage cordon(ClusterImage image, List<Uuid> directories) {
    BrokerHeartbeat heartbeat =
        new BrokerHeartbeat(
            1, 1, Long.MAX_VALUE, false, false, List.of(), Optional.of(directories), List.of());
    ClusterImage next = image.apply(heartbeat.decide(image, 0).records());
    assertThat(heartbeat.decide(next, 0).records()).isEmpty();
    return next;
  }

  private static List<Uuid> place(ClusterImage image, int partitions) {
    Elections elections = new Elections(image);
    return Stream.generate(() -> elections.newPartition(List.of(1)).orElseThrow().directoryOf(1))
        .limit(partitions)
        .toList();
  }

  @Test
  void newReplicasGoWhereThereAreTheFewest() {
    ClusterImage image = cluster();
    assertThat(place(image, 4)).containsExactly(FIRST, SECOND, FIRST, SECOND);
    PartitionImage there = new Elections(image).newPartition(List.of(1)).orElseThrow();
    ClusterImage uneven =
        image.apply(
            List.of(
                new MetadataRecord.TopicCreated("t", TOPIC),
                new MetadataRecord.PartitionAdded(TOPIC, 0, there),
                new MetadataRecord.PartitionAdded(TOPIC, 1, there)));
    assertThat(place(uneven, 4)).containsExactly(SECOND, SECOND, FIRST, SECOND);
    assertThat(place(cordon(uneven, List.of(SECOND)), 2)).containsExactly(FIRST, FIRST);
  }

  @Test
  void aBrokerWithoutAnyOpenGetsNothingNewAndKeepsWhatItHas() {
    ClusterImage image = cluster();
    ClusterImage half = cordon(image, List.of(FIRST));
    assertThat(half.broker(1).orElseThrow().cordoned()).containsExactly(FIRST);
    assertThat(new ReplicaPlacer(half.brokers().values()).place(0, 0, 2, 2)).hasSize(2);
    ClusterImage whole = cordon(half, List.of(FIRST, SECOND, new Uuid(9, 9)));
    assertThat(whole.broker(1).orElseThrow().cordoned()).containsExactly(FIRST, SECOND);
    ReplicaPlacer placer = new ReplicaPlacer(whole.brokers().values());
    assertThat(placer.place(0, 0, 2, 1)).containsExactly(List.of(2), List.of(2));
    assertThatThrownBy(() -> placer.place(0, 0, 1, 2))
        .isInstanceOf(InvalidReplicationFactorException.class)
        .hasMessageContaining("or some brokers have all their log directories cordoned");
    assertThatThrownBy(() -> ManualAssignment.check(whole, List.of(2, 1), List.of(), -1))
        .isInstanceOf(InvalidReplicaAssignmentException.class)
        .hasMessage(
            "The manual partition assignment includes broker 1, but all its log directories are"
                + " cordoned.");
    ManualAssignment.check(whole, List.of(2, 1), List.of(1), -1);
    assertThat(ImageCodec.decode(ImageCodec.encode(whole))).isEqualTo(whole);
    assertThat(cordon(whole, List.of()).broker(1)).isEqualTo(image.broker(1));
  }
}
