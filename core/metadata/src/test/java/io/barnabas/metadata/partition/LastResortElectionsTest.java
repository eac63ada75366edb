package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.recovery.ReplicaHealth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which replica leads when none is known to have all records, and what the metadata then says. */
class LastResortElectionsTest {
  private static final Map<String, String> UNCLEAN =
      Map.of("min.insync.replicas", "2", "unclean.leader.election.enable", "true");

  private ClusterImage image = ClusterImage.empty("");

  private void begin(String brokers, String partition, Map<String, String> configs) {
    image =
        Partitions.cluster(brokers, partition, configs)
            .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 4)));
  }

  private PartitionImage partition() {
    return Partitions.of(image);
  }

  private void returnFromCrash(int broker) {
    RegisterBroker registration =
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
            RegisterBroker.Mode.CLUSTER);
    image = image.apply(registration.decide(image, 0).records());
    long epoch = image.broker(broker).orElseThrow().epoch();
    BrokerHeartbeat heartbeat =
        new BrokerHeartbeat(
            broker, epoch, Long.MAX_VALUE, false, false, List.of(), Optional.empty(), List.of());
    image = image.apply(heartbeat.decide(image, 0).records());
  }

  private void reportCorrupt(int broker) {
    Assignment corrupt = new Assignment(Partitions.TOPIC, 0, Optional.empty(), Optional.empty());
    image =
        image.apply(
            new AssignReplicasToDirs(broker, 1, List.of(corrupt)).decide(image, 0).records());
  }

  private void electUncleanly(Optional<ElectLeaders.Choice> choice) {
    Optional<ElectLeaders.Comparison> comparison =
        choice.map(
            it -> new ElectLeaders.Comparison(image, Map.of(new TopicPartition("words", 0), it)));
    ElectLeaders election = new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), comparison);
    image = image.apply(election.decide(image, 0).records());
  }

  @Test
  void aCrashedOnlyReplicaLeadsWithoutAComparison() {
    begin("faaa", "1 isr 1 led by -", Map.of());
    returnFromCrash(1);
    assertThat(partition().leader()).isOne();
  }

  @Test
  void anAutomaticUncleanElectionWaitsForTheComparisonOfACrashedReplica() {
    begin("ffff", "123 isr 1 elr 3 led by -", UNCLEAN);
    returnFromCrash(3);
    returnFromCrash(2);
    assertThat(partition().leader()).isEqualTo(PartitionImage.NO_LEADER);
  }

  @Test
  void anOperatorsElectionPrefersACrashedEligibleReplicaAndIsNotedAsUnclean() {
    begin("fafa", "123 isr 1 elr 3 led by -", Map.of("min.insync.replicas", "2"));
    returnFromCrash(3);
    electUncleanly(Optional.empty());
    assertThat(partition().leader()).isEqualTo(3);
    assertThat(partition().trust().uncleanEpoch()).isEqualTo(partition().leaderEpoch());
  }

  @Test
  void ofCorruptReplicasTheLastInSyncLeads() {
    begin("aaaa", "12 isr 2 led by 2", Map.of());
    reportCorrupt(1);
    reportCorrupt(2);
    electUncleanly(Optional.empty());
    assertThat(partition().leader()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"false, false, INTACT", "true, false, LOSS_ACCEPTED", "false, true, LOSS_ACCEPTED"})
  void aChosenReplicaIsSalvagedOnlyIfItsLogOrTheMetadataShowsDamage(
      boolean isLogDamaged, boolean isReportedCorrupt, ReplicaHealth health) {
    begin("faaa", "12 isr 1 led by -", Map.of());
    if (isReportedCorrupt) {
      reportCorrupt(2);
    }
    electUncleanly(Optional.of(new ElectLeaders.Choice(2, 0, isLogDamaged)));
    assertThat(partition().leader()).isEqualTo(2);
    assertThat(partition().healthOf(2)).isEqualTo(health);
  }

  /** A generation that came back would let an outdated report pass as a current one. */
  @Test
  void aChangeOfHealthTakesTheNewPartitionEpochAsItsGeneration() {
    begin("aaaa", "12 isr 12 led by 1", Map.of());
    reportCorrupt(2);
    assertThat(partition().stateOf(2).generation()).isEqualTo(partition().partitionEpoch());
  }
}
