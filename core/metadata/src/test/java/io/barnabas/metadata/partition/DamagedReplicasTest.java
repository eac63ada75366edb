package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.FenceBrokers.Incarnation;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.partition.AlterPartition.Change;
import io.barnabas.metadata.partition.AlterPartition.Member;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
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

/** A broker says that a replica's data was found damaged, and later that it is good again. */
class DamagedReplicasTest {
  private static final Optional<Uuid> HERE = Optional.of(new Uuid(8, 1));
  private static final Optional<Uuid> CORRUPT = Optional.empty();

  private static ClusterImage say(ClusterImage image, int broker, Optional<Uuid> directory) {
    var decision =
        new AssignReplicasToDirs(
                broker,
                1,
                List.of(new Assignment(Partitions.TOPIC, 0, directory, Optional.empty())))
            .decide(image, 0);
    assertThat(decision.response().getFirst().error()).isEqualTo(Errors.NONE);
    return image.apply(decision.records());
  }

  private static ClusterImage cluster(String brokers, String partition, int minimum) {
    return Partitions.cluster(
        brokers, partition, Map.of("min.insync.replicas", Integer.toString(minimum)));
  }

  @ParameterizedTest
  @CsvSource({
    // Another one in sync leads.
    "aaaa, 123 isr 123 led by 1, 2, 1, 123 isr 23 led by 2",
    "aaaa, 123 isr 123 led by 1, 2, 2, 123 isr 13 led by 1",
    "aaaa, 123 isr 12 led by 1, 2, 3, 123 isr 12 led by 1",
    // Below the minimum the damaged one is not eligible, and those that are stay so.
    "aaaa, 123 isr 12 led by 1, 2, 1, 123 isr 2 led by 2",
    "aaaa, 123 isr 1 elr 2 led by 1, 2, 1, 123 isr 2 led by 2",
    "afaa, 123 isr 1 elr 2 led by 1, 2, 1, 123 isr 2 led by -",
    "affa, 123 isr 1 elr 23 led by 1, 3, 1, 123 isr 23 led by -",
    "aaaa, 123 isr 1 elr 23 led by 1, 3, 2, 123 isr 1 elr 3 led by 1",
    // The last one waits for people, also where others are there that lack records.
    "aaaa, 123 isr 1 led by 1, 1, 1, 123 isr 1 led by -",
    "aaaa, 1 isr 1 led by 1, 1, 1, 1 isr 1 led by -",
  })
  void itIsOutOfSyncAndAnotherLeads(
      String brokers, String before, int minimum, int damaged, String after) {
    ClusterImage image = cluster(brokers, before, minimum);
    ClusterImage next = say(image, damaged, CORRUPT);
    assertThat(Partitions.show(next)).isEqualTo(after);
    assertThat(Partitions.of(next).needsRepair(damaged)).isTrue();
    if (Partitions.of(next).leader() != PartitionImage.NO_LEADER) {
      // So that no leader goes by how far the damaged one was.
      assertThat(Partitions.of(next).leaderEpoch())
          .isEqualTo(Partitions.of(image).leaderEpoch() + 1);
    }
    assertThat(Partitions.of(say(next, damaged, CORRUPT)))
        .as("again")
        .isEqualTo(Partitions.of(next));
    ClusterImage restarted = register(next, damaged);
    assertThat(Partitions.of(restarted).needsRepair(damaged)).isTrue();
    assertThat(Partitions.of(restarted).isr()).isEqualTo(Partitions.of(next).isr());
    assertThat(Partitions.of(restarted).elr()).isEqualTo(Partitions.of(next).elr());
  }

  private static ClusterImage register(ClusterImage image, int broker) {
    return image.apply(
        new RegisterBroker(
                new RegisterBroker.Identity(
                    broker,
                    new Uuid(9, 9),
                    Optional.empty(),
                    List.of(),
                    HERE.stream().toList(),
                    List.of()),
                new RegisterBroker.StorageReport(
                    RegisterBroker.Files.AS_LEFT, Map.of(), Optional.of(Set.of())),
                RegisterBroker.Mode.CLUSTER)
            .decide(image, 0)
            .records());
  }

  @Test
  void itIsNotTakenIntoSyncBeforeItIsGood() {
    ClusterImage lost = say(cluster("aaaa", "123 isr 123 led by 1", 2), 2, CORRUPT);
    assertThat(expand(lost)).isEqualTo(Errors.INELIGIBLE_REPLICA);
    assertThat(expand(say(lost, 2, HERE))).isEqualTo(Errors.NONE);
  }

  private static Errors expand(ClusterImage image) {
    PartitionImage partition = Partitions.of(image);
    Change change =
        new Change(
            Partitions.TOPIC,
            0,
            partition.leaderEpoch(),
            partition.partitionEpoch(),
            List.of(new Member(1, 1), new Member(3, 1), new Member(2, 1)),
            false,
            List.of());
    return new AlterPartition(1, 1, List.of(change)).decide(image, 0).response().getFirst().error();
  }

  @Test
  void theLastOneLeadsAgainWhenItIsGood() {
    ClusterImage lost = say(cluster("aaaa", "123 isr 1 led by 1", 1), 1, CORRUPT);
    assertThat(Partitions.show(say(lost, 1, HERE))).isEqualTo("123 isr 1 led by 1");
  }

  @Test
  void anUncleanElectionTakesAnotherOneAndTheDamagedOneIsNotEligible() {
    ClusterImage lost = say(cluster("aaaa", "12 isr 1 led by 1", 2), 1, CORRUPT);
    ClusterImage elected =
        lost.apply(
            new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.empty())
                .decide(lost, 0)
                .records());
    assertThat(Partitions.show(elected)).isEqualTo("12 isr 2 led by 2");
    ClusterImage good = say(elected, 1, HERE);
    ClusterImage alone =
        good.apply(
            new FenceBrokers(List.of(new Incarnation(1, Cause.of(Cause.Type.CONNECTION_LOST, 2))))
                .decide(good, 0)
                .records());
    assertThat(Partitions.show(alone)).isEqualTo("12 isr 2 led by -");
  }

  @Test
  void aReplicaThatIsBeingAddedIsTheLastOfTheDamagedOnesToLead() {
    ClusterImage lost = cluster("faaa", "321 isr 1 adding 3 led by -", 1);
    lost = say(say(lost, 2, CORRUPT), 3, CORRUPT);

    var unclean =
        new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.empty()).decide(lost, 0);

    PartitionImage elected =
        lost.apply(unclean.records()).partition(Partitions.TOPIC, 0).orElseThrow();
    assertThat(elected.leader()).isEqualTo(2);
    assertThat(elected.replicas()).filteredOn(elected::needsRepair).containsExactly(3, 1);
  }

  @Test
  void whereThereIsNoOtherOnlyAnUncleanElectionHelps() {
    ClusterImage lost = say(cluster("aaaa", "1 isr 1 led by 1", 1), 1, CORRUPT);
    var preferred =
        new ElectLeaders(ElectionType.PREFERRED, Optional.empty(), Optional.empty())
            .decide(lost, 0);
    assertThat(preferred.records()).isEmpty();

    var unclean =
        new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.empty()).decide(lost, 0);

    assertThat(unclean.response().getFirst().error()).isEqualTo(Errors.NONE);
    assertThat(UncleanElections.countIn(unclean.records(), lost)).isOne();
    PartitionImage elected =
        ((MetadataRecord.PartitionChanged) unclean.records().getFirst()).state();
    assertThat(elected.leader()).isOne();
    assertThat(elected.directoryOf(1)).isEqualTo(PartitionImage.UNASSIGNED);
  }
}
