package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.partition.ElectLeaders.Result;
import io.barnabas.metadata.settings.SchemasProtection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections that somebody asks for, and directories, which decide who can be elected. */
class ElectLeadersTest {
  private static final TopicPartition WORDS = new TopicPartition("words", 0);

  @ParameterizedTest
  @CsvSource({
    "aaaa, 123 isr 123 led by 2, PREFERRED, NONE, 123 isr 123 led by 1",
    "aaaa, 123 isr 23 led by 2, PREFERRED, PREFERRED_LEADER_NOT_AVAILABLE, 123 isr 23 led by 2",
    "faaa, 123 isr 23 led by 2, PREFERRED, PREFERRED_LEADER_NOT_AVAILABLE, 123 isr 23 led by 2",
    "faaa, 123 isr 1 led by -, PREFERRED, PREFERRED_LEADER_NOT_AVAILABLE, 123 isr 1 led by -",
    "aaaa, 123 isr 123 led by 1, PREFERRED, ELECTION_NOT_NEEDED, 123 isr 123 led by 1",
    "aaaa, 123 isr 123 led by 3, UNCLEAN, ELECTION_NOT_NEEDED, 123 isr 123 led by 3",
    "ffaa, 123 isr 12 led by -, UNCLEAN, NONE, 123 isr 3 led by 3",
    "aaaa, 12 isr 1 olderFiles led by -, PREFERRED, PREFERRED_LEADER_NOT_AVAILABLE, 12 isr 1"
        + " olderFiles led by -",
    "aaaa, 12 isr 1 olderFiles led by -, UNCLEAN, NONE, 12 isr 1 led by 1",
    "faaa, 12 isr 1 olderFiles led by -, UNCLEAN, NONE, 12 isr 2 led by 2",
    "fffa, 123 isr 12 led by -, UNCLEAN, ELIGIBLE_LEADERS_NOT_AVAILABLE, 123 isr 12 led by -",
  })
  void oneIsElectedIfItCanLead(
      String brokers, String before, ElectionType type, Errors error, String after) {
    ClusterImage image = Partitions.cluster(brokers, before, Map.of());
    for (Optional<List<TopicPartition>> which :
        List.of(Optional.of(List.of(WORDS, WORDS)), Optional.<List<TopicPartition>>empty())) {
      Decision<List<Result>> decision =
          new ElectLeaders(type, which, Optional.empty()).decide(image, 0);
      if (which.isPresent() || error != Errors.ELECTION_NOT_NEEDED) {
        assertThat(decision.response()).hasSize(1);
        assertThat(decision.response().getFirst().error()).isEqualTo(error);
      } else {
        assertThat(decision.response()).isEmpty();
      }
      assertThat(decision.records()).hasSize(error == Errors.NONE ? 1 : 0);
      assertThat(Partitions.show(image.apply(decision.records()))).isEqualTo(after);
    }
  }

  /** The registry derives the number of IDs that it skips from the jump of the leader epoch. */
  @Test
  void anUncleanElectionOfTheSchemasSkipsEpochsEvenIfNoLogWasCompared() {
    ClusterImage words = Partitions.cluster("faaa", "12 isr 1 led by -", Map.of());
    PartitionImage before = Partitions.of(words);
    Uuid id = new Uuid(7, 7);
    ClusterImage image =
        words.apply(
            List.of(
                new MetadataRecord.TopicCreated(SchemasProtection.TOPIC, id),
                new MetadataRecord.PartitionAdded(id, 0, before)));
    List<TopicPartition> named = List.of(new TopicPartition(SchemasProtection.TOPIC, 0));

    Decision<List<Result>> decision =
        new ElectLeaders(ElectionType.UNCLEAN, Optional.of(named), Optional.empty())
            .decide(image, 0);

    PartitionImage after = image.apply(decision.records()).partition(id, 0).orElseThrow();
    assertThat(after.leader()).isEqualTo(2);
    assertThat(after.leaderEpoch())
        .isGreaterThan(before.leaderEpoch() + PartitionImage.SKIPPED_EPOCHS);
  }

  @Test
  void noReplicaIsElectedByAComparisonFromBeforeTheLastLeader() {
    ClusterImage compared = Partitions.cluster("faaa", "123 isr 1 led by -", Map.of());

    Decision<List<Result>> decision = electAfter(compared, 2);

    assertThat(decision.records()).isEmpty();
    assertThat(decision.response())
        .extracting(Result::error)
        .containsExactly(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
  }

  @Test
  void otherChangesDoNotVoidAComparison() {
    ClusterImage compared = Partitions.cluster("faaa", "123 isr 1 led by -", Map.of());

    assertThat(Partitions.show(compared.apply(electAfter(compared, 0).records())))
        .isEqualTo("123 isr 3 led by 3");
  }

  /** Broker 3 had the newest records, and then the partition changed. */
  private static Decision<List<Result>> electAfter(ClusterImage compared, int leaderEpochs) {
    PartitionImage then = Partitions.of(compared);
    PartitionImage now =
        new PartitionImage(
            then.replicas(),
            then.isr(),
            PartitionImage.NO_LEADER,
            then.leaderEpoch() + leaderEpochs,
            then.partitionEpoch() + 2);
    ElectLeaders.Choice newest = new ElectLeaders.Choice(3, 0, false);
    ElectLeaders.Comparison comparison =
        new ElectLeaders.Comparison(compared, Map.of(WORDS, newest));
    return new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.of(comparison))
        .decide(
            compared.apply(
                List.of(
                    new MetadataRecord.PartitionChanged(
                        Partitions.TOPIC, 0, now, Causes.UNRECORDED))),
            0);
  }

  @Test
  void whatIsNotThereIsNotElected() {
    ClusterImage image = Partitions.cluster("aaaa", "12 isr 12 led by 2", Map.of());
    List<TopicPartition> which =
        List.of(new TopicPartition("words", 1), new TopicPartition("x", 0));
    assertThat(
            new ElectLeaders(ElectionType.PREFERRED, Optional.of(which), Optional.empty())
                .decide(image, 0)
                .response())
        .containsExactly(
            new Result(
                which.get(0),
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                Optional.of("No such partition as words-1")),
            new Result(
                which.get(1),
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                Optional.of("No such topic as x")));
  }

  @Test
  void preferredLeadersAreRestoredOnlyWhereNothingHasChangedSince() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int number = 1; number <= 5; number++) {
      records.add(
          new MetadataRecord.PartitionAdded(
              Partitions.TOPIC, number, new PartitionImage(List.of(3, 1), List.of(1, 3), 1, 2, 2)));
    }
    records.add(
        new MetadataRecord.PartitionAdded(
            Partitions.TOPIC, 6, new PartitionImage(List.of(4, 1), List.of(1), 1, 2, 2)));
    ClusterImage image = Partitions.cluster("aaaa", "12 isr 12 led by 1", Map.of()).apply(records);
    List<RestorePreferredLeaders.Candidate> candidates =
        RestorePreferredLeaders.candidatesIn(image);
    assertThat(candidates)
        .extracting(RestorePreferredLeaders.Candidate::partition)
        .containsExactlyInAnyOrder(1, 2, 3, 4, 5);
    image =
        image.apply(
            List.of(
                new MetadataRecord.PartitionChanged(
                    Partitions.TOPIC,
                    2,
                    new PartitionImage(List.of(3, 1), List.of(1, 3), 1, 2, 4),
                    Causes.UNRECORDED)));
    var decision = new RestorePreferredLeaders(candidates).decide(image, 0);
    image = image.apply(decision.records());
    assertThat(decision.response()).isEqualTo(4);
    assertThat(image.partition(Partitions.TOPIC, 2).orElseThrow().leader()).isEqualTo(1);
    assertThat(image.partition(Partitions.TOPIC, 5).orElseThrow())
        .isEqualTo(new PartitionImage(List.of(3, 1), List.of(1, 3), 3, 3, 3));
  }

  @Test
  void brokersSayInWhichDirectoryTheirReplicasAre() {
    Uuid first = new Uuid(1, 1);
    Uuid second = new Uuid(2, 2);
    ClusterImage image =
        inDirectories(Partitions.cluster("aaaa", "12 isr 12 led by 1", Map.of()), first, second);
    ClusterImage known = assign(image, first, Errors.NONE);
    assertThat(Partitions.of(known).directoryOf(1)).isEqualTo(first);
    assertThat(Partitions.of(known).partitionEpoch()).isEqualTo(8);
    ClusterImage moved = assign(known, second, Errors.NONE);
    assertThat(Partitions.of(moved).directoryOf(1)).isEqualTo(second);
    assertThat(Partitions.show(moved)).isEqualTo("12 isr 12 led by 1");
    ClusterImage offline = assign(moved, new Uuid(3, 3), Errors.NONE);
    assertThat(Partitions.show(offline)).isEqualTo("12 isr 2 led by 2");
  }

  @Test
  void directoriesAreForReplicasThatAreThere() {
    ClusterImage image = Partitions.cluster("aaaa", "23 isr 23 led by 2", Map.of());
    Uuid directory = new Uuid(1, 1);
    assertThat(
            new AssignReplicasToDirs(
                    1,
                    1,
                    List.of(
                        new Assignment(
                            Partitions.TOPIC, 0, Optional.of(directory), Optional.empty()),
                        new Assignment(
                            Partitions.TOPIC, 1, Optional.of(directory), Optional.empty()),
                        new Assignment(new Uuid(9, 9), 0, Optional.of(directory), Optional.empty()),
                        new Assignment(
                            Partitions.TOPIC, 0, Optional.of(directory), Optional.empty())))
                .decide(image, 0)
                .response())
        .extracting(AssignReplicasToDirs.Result::error)
        .containsExactly(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.INVALID_REQUEST);
  }

  private static ClusterImage assign(ClusterImage image, Uuid directory, Errors error) {
    var decision =
        new AssignReplicasToDirs(
                1,
                1,
                List.of(
                    new Assignment(Partitions.TOPIC, 0, Optional.of(directory), Optional.empty())))
            .decide(image, 0);
    assertThat(decision.response().getFirst().error()).isEqualTo(error);
    return image.apply(decision.records());
  }

  private static ClusterImage inDirectories(ClusterImage image, Uuid... directories) {
    MetadataRecord.BrokerImage broker = image.broker(1).orElseThrow();
    return image.apply(
        List.of(
            new MetadataRecord.BrokerRegistered(
                new MetadataRecord.BrokerImage(
                    1,
                    1,
                    broker.incarnation(),
                    broker.rack(),
                    List.of(),
                    List.of(directories),
                    List.of(),
                    broker.fenced(),
                    broker.inControlledShutdown()))));
  }
}
