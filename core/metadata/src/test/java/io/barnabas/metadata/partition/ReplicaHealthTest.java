package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.LegacyRecoveryCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The health and the generation of replicas, with and without the level that stores them. */
class ReplicaHealthTest {
  private static final Optional<Uuid> REPAIRED = Optional.of(new Uuid(8, 1));
  private static final Optional<Uuid> CORRUPT = Optional.empty();

  private ClusterImage image = ClusterImage.empty("");

  private void begin(int level, String brokers, String partition) {
    image = Partitions.cluster(brokers, partition, Map.of("min.insync.replicas", "2"));
    apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) level)));
  }

  /** The active controller, a node that reads the log and one that loads a snapshot must agree. */
  private void apply(List<MetadataRecord> records) {
    ClusterImage read =
        image.apply(
            RecordCodec.decode(RecordCodec.encode(records, Features.release(image, records))));
    image = image.apply(records);
    assertThat(read).isEqualTo(image);
    assertThat(ImageCodec.decode(ImageCodec.encode(image))).isEqualTo(image);
  }

  private PartitionImage partition() {
    return Partitions.of(image);
  }

  private Errors report(int broker, Optional<Uuid> directory, ReplicaVersion version) {
    var decision =
        new AssignReplicasToDirs(
                broker,
                1,
                List.of(new Assignment(Partitions.TOPIC, 0, directory, Optional.of(version))))
            .decide(image, 0);
    apply(decision.records());
    return decision.response().getFirst().error();
  }

  private void electUncleanly() {
    apply(
        new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.empty())
            .decide(image, 0)
            .records());
  }

  private void restart(int broker, Set<Integer> unheard) {
    apply(
        new RegisterBroker(
                new RegisterBroker.Identity(
                    broker,
                    new Uuid(9, broker),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    Features.supported()),
                new RegisterBroker.StorageReport(
                    RegisterBroker.Files.CRASHED, Map.of(), Optional.of(Set.of())),
                new RegisterBroker.Mode(unheard, false, false))
            .decide(image, 0)
            .records());
  }

  private void unfence(int broker) {
    long epoch = image.broker(broker).orElseThrow().epoch();
    apply(
        new BrokerHeartbeat(
                broker, epoch, Long.MAX_VALUE, false, false, List.of(), Optional.empty(), List.of())
            .decide(image, 0)
            .records());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aReportInFlightDoesNotUndoAnUncleanElection(int level) {
    begin(level, "aaaa", "12 isr 12 led by 1");
    report(2, CORRUPT, partition().versionOf(2));
    ReplicaVersion repaired = partition().versionOf(2);
    ReplicaVersion found = partition().versionOf(1);
    report(1, CORRUPT, found);
    electUncleanly();

    assertThat(report(2, REPAIRED, repaired)).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    assertThat(report(1, CORRUPT, found)).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    assertThat(partition().healthOf(1)).isEqualTo(ReplicaHealth.LOSS_ACCEPTED);
    assertThat(
            LegacyRecoveryCodec.healthForBroker(
                partition(), 2, partition().isCurrent(2, repaired), true))
        .isEqualTo(ReplicaHealth.SUPERSEDED);

    assertThat(report(2, REPAIRED, partition().versionOf(2))).isEqualTo(Errors.NONE);
    assertThat(partition().healthOf(2)).isEqualTo(ReplicaHealth.INTACT);
  }

  @ParameterizedTest
  @CsvSource({
    "3, 1 isr 1 led by 1",
    "4, 1 isr 1 led by 1",
    "3, 12 isr 1 led by 1",
    "4, 12 isr 1 led by 1"
  })
  void anAcceptedLossLastsThroughACrashUntilTheSalvageIsReported(int level, String before) {
    begin(level, "afaa", before);
    report(1, CORRUPT, partition().versionOf(1));
    electUncleanly();
    restart(1, Set.of());
    unfence(1);

    assertThat(partition().healthOf(1)).isEqualTo(ReplicaHealth.LOSS_ACCEPTED);
    long epoch = image.broker(1).orElseThrow().epoch();
    apply(
        new AssignReplicasToDirs(
                1,
                epoch,
                List.of(
                    new Assignment(
                        Partitions.TOPIC, 0, REPAIRED, Optional.of(partition().versionOf(1)))))
            .decide(image, 0)
            .records());
    assertThat(partition().healthOf(1)).isEqualTo(ReplicaHealth.INTACT);
  }

  @Test
  void afterACrashOfAllTheIsrStaysUntilTheLogsAreCompared() {
    begin(4, "aaaa", "123 isr 123 led by 3");
    restart(1, Set.of(1, 2, 3));
    restart(2, Set.of(2, 3));
    unfence(1);
    unfence(2);
    assertThat(Partitions.show(image)).isEqualTo("123 isr 123 led by -");

    long epoch = image.broker(2).orElseThrow().epoch();
    elect(new AlterPartition.Member(2, epoch - 1));
    assertThat(Partitions.show(image))
        .as("by a log of an earlier start")
        .isEqualTo("123 isr 123 led by -");
    elect(new AlterPartition.Member(2, epoch));
    assertThat(Partitions.show(image)).isEqualTo("123 isr 2 elr 13 led by 2");
    assertThat(partition().trust().crashed()).containsExactly(1, 3);
  }

  private void elect(AlterPartition.Member newest) {
    apply(
        new ElectCompared(
                List.of(
                    new ElectCompared.Choice(
                        Partitions.TOPIC, 0, partition().partitionEpoch(), List.of(newest))))
            .decide(image, 0)
            .records());
  }

  @Test
  void aCrashBesideARunningReplicaNeedsNoComparison() {
    begin(4, "aaaa", "123 isr 123 led by 1");
    restart(1, Set.of(1, 2));
    assertThat(Partitions.show(image)).isEqualTo("123 isr 23 led by 2");
    assertThat(partition().trust()).isEqualTo(IsrTrust.FULL);
  }

  @Test
  void belowTheLevelACrashedReplicaLeadsAsItDidBefore() {
    begin(3, "ffff", "123 isr 1 elr 2 led by -");
    restart(2, Set.of());
    unfence(2);
    assertThat(partition().leader()).isEqualTo(2);
  }

  @Test
  void theWaitForAllReplicasLastsThroughOtherChanges() {
    begin(4, "faaa", "12 isr 1 led by -");
    apply(RestoredMetadata.records(image));
    restart(2, Set.of());
    unfence(2);
    assertThat(partition().trust().comparison()).isEqualTo(IsrTrust.Comparison.ALL_REPLICAS);
    assertThat(partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
  }

  @Test
  void aCorruptReplicaIsElectedBeforeOneWhoseDirectoryIsGone() {
    begin(4, "aaaa", "12 isr 1 led by 1");
    report(1, REPAIRED, partition().versionOf(1));
    report(2, CORRUPT, partition().versionOf(2));
    var withNewDisk =
        image.broker(1).orElseThrow().withDirectories(List.of(new Uuid(8, 2)), List.of());
    apply(List.of(new MetadataRecord.BrokerRegistered(withNewDisk)));
    apply(new Elections(image).changesAfterBrokerChange(1, Causes.of(Cause.Type.DISK_FAILED, 1)));
    electUncleanly();
    assertThat(Partitions.show(image)).isEqualTo("12 isr 2 led by 2");
  }
}
