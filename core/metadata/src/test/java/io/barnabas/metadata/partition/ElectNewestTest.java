package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.partition.ElectNewest.Newest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partitions continue from the newest replica, and only if no better one can come back. */
class ElectNewestTest {
  private static final Map<String, String> TWO_IN_SYNC = Map.of("min.insync.replicas", "2");

  private static final Uuid FIRST = new Uuid(5, 1);
  private static final Uuid SECOND = new Uuid(5, 2);

  /** Broker 3 has restored files. Partition epoch 7 is that of {@link Partitions}. */
  private static ClusterImage elect(ClusterImage image, int broker, int partitionEpoch) {
    return elect(image, broker, partitionEpoch, Set.of(3));
  }

  private static ClusterImage elect(
      ClusterImage image, int broker, int partitionEpoch, Set<Integer> restored) {
    Newest newest = new Newest(Partitions.TOPIC, 0, partitionEpoch, broker, 9);
    Decision<Integer> decision = new ElectNewest(restored, List.of(newest)).decide(image, 0);
    assertThat(decision.response()).isEqualTo(decision.records().size());
    return image.apply(decision.records());
  }

  @Test
  void theNewestReplicaLeadsAloneAtFirst() {
    ClusterImage restored =
        Partitions.cluster("aaaa", "123 isr 3 olderFiles led by -", TWO_IN_SYNC);
    assertThat(Partitions.show(elect(restored, 1, 7))).isEqualTo("123 isr 1 led by 1");
  }

  @Test
  void itsEpochIsAboveAllThatLogsMayHave() {
    ClusterImage restored = Partitions.cluster("aaaa", "123 isr 3 olderFiles led by -", Map.of());
    assertThat(Partitions.of(elect(restored, 1, 7)).leaderEpoch())
        .as("the log's last epoch is 9, the metadata knows 5")
        .isEqualTo(9 + PartitionImage.SKIPPED_EPOCHS + 1);
  }

  @ParameterizedTest
  @CsvSource({
    // One that was in sync can come back with all its records.
    "aafa, 123 isr 3 led by -",
    "aafa, 123 isr 2 elr 3 led by -",
    // Another leads already.
    "aaaa, 123 isr 23 led by 2",
    // The newest is not there any more.
    "faaa, 123 isr 3 olderFiles led by -"
  })
  void otherwiseNothingChanges(String brokers, String partition) {
    ClusterImage image = Partitions.cluster(brokers, partition, TWO_IN_SYNC);
    assertThat(Partitions.of(elect(image, 1, 7))).isEqualTo(Partitions.of(image));
  }

  @Test
  void aComparisonOfAnEarlierStateCountsNoMore() {
    ClusterImage image = Partitions.cluster("aaaa", "123 isr 3 olderFiles led by -", Map.of());
    assertThat(Partitions.of(elect(image, 1, 6))).isEqualTo(Partitions.of(image));
  }

  /** Its newest files may be on another disk, whatever the others have. */
  @Test
  void olderFilesCountOnlyIfTheirOwnBrokerSaysThatTheyWereRestored() {
    ClusterImage image = Partitions.cluster("aaaa", "123 isr 3 olderFiles led by -", Map.of());
    assertThat(Partitions.of(elect(image, 1, 7, Set.of(1, 2)))).isEqualTo(Partitions.of(image));
  }

  @Test
  void aDiskThatFailsWhileAnotherBrokerCopiesWhatItLacksIsAwaited() {
    ClusterImage image = Partitions.cluster("aaaa", "12 isr 1 led by 1", Map.of());
    ClusterImage there = assign(withDirectories(image, FIRST, SECOND), FIRST);
    BrokerHeartbeat failure =
        new BrokerHeartbeat(
            1, 1, Long.MAX_VALUE, false, false, List.of(FIRST), Optional.empty(), List.of());
    assertIsAwaited(there.apply(failure.decide(there, 0).records()));
    assertIsAwaited(report(there, Optional.empty()));
  }

  private static ClusterImage withDirectories(ClusterImage image, Uuid... directories) {
    BrokerImage broker =
        image.broker(1).orElseThrow().withDirectories(List.of(directories), List.of());
    return image.apply(List.of(new MetadataRecord.BrokerRegistered(broker)));
  }

  private static ClusterImage assign(ClusterImage image, Uuid directory) {
    return report(image, Optional.of(directory));
  }

  private static ClusterImage report(ClusterImage image, Optional<Uuid> directory) {
    Assignment assignment = new Assignment(Partitions.TOPIC, 0, directory, Optional.empty());
    return image.apply(
        new AssignReplicasToDirs(1, 1, List.of(assignment)).decide(image, 0).records());
  }

  private static void assertIsAwaited(ClusterImage image) {
    assertThat(Partitions.show(image)).isEqualTo("12 isr 1 led by -");
    int epoch = Partitions.of(image).partitionEpoch();
    assertThat(Partitions.of(elect(image, 2, epoch, Set.of(2)))).isEqualTo(Partitions.of(image));
  }

  @Test
  void brokersThatMayComeBackWithAllRecordsAreNamed() {
    ClusterImage image = Partitions.cluster("aaff", "123 isr 3 elr 2 led by -", TWO_IN_SYNC);
    assertThat(ElectNewest.awaitedBrokers(image, Partitions.of(image), Set.of()))
        .containsExactly(3, 2);
    ClusterImage older = Partitions.cluster("aaaa", "123 isr 3 olderFiles led by -", TWO_IN_SYNC);
    assertThat(ElectNewest.awaitedBrokers(older, Partitions.of(older), Set.of(3))).isEmpty();
  }

  @Test
  void aBrokerThatWasUnregisteredIsGivenUp() {
    ClusterImage image = Partitions.cluster("aafa", "123 isr 3 led by -", Map.of());
    ClusterImage without = image.apply(new UnregisterBroker(3).decide(image, 0).records());
    assertThat(Partitions.show(elect(without, 1, Partitions.of(without).partitionEpoch())))
        .isEqualTo("123 isr 1 led by 1");
  }

  /** It begins anew, before a leader was found. */
  @Test
  void itStaysGivenUpWhenItComesBackWithAnEmptyDisk() {
    ClusterImage image = Partitions.cluster("aaaa", "12 isr 1 led by 1", Map.of());
    ClusterImage there = assign(withDirectories(image, FIRST), FIRST);
    ClusterImage without = there.apply(new UnregisterBroker(1).decide(there, 0).records());
    ClusterImage empty = without.apply(register(SECOND).decide(without, 0).records());
    int epoch = Partitions.of(empty).partitionEpoch();
    assertThat(Partitions.show(elect(empty, 2, epoch, Set.of(2)))).isEqualTo("12 isr 2 led by 2");
  }

  private static RegisterBroker register(Uuid directory) {
    return new RegisterBroker(
        new RegisterBroker.Identity(
            1, new Uuid(9, 9), Optional.empty(), List.of(), List.of(directory), List.of()),
        new RegisterBroker.StorageReport(
            RegisterBroker.Files.CRASHED, Map.of(), Optional.of(Set.of())),
        RegisterBroker.Mode.CLUSTER);
  }
}
