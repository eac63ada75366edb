package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.FenceBrokers.Incarnation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of several replicas that could lead is elected, and what the requester is told. */
class LeaderChoiceTest {
  private static ClusterImage fence(ClusterImage image, int broker) {
    Incarnation lost = new Incarnation(1, Cause.of(Cause.Type.CONNECTION_LOST, broker));
    return image.apply(new FenceBrokers(List.of(lost)).decide(image, 0).records());
  }

  @ParameterizedTest
  @CsvSource({"2, 3", "3, 2", "23, 2"})
  void aBrokerInMaintenanceLeadsOnlyIfNoOtherCan(String inMaintenance, int leader) {
    ClusterImage image = Partitions.cluster("aaaa", "123 isr 123 led by 1", Map.of());
    for (int broker : Partitions.digits(inMaintenance)) {
      image =
          image.apply(
              image
                  .balancer()
                  .recordsToSetMark(new Mark(Mark.Kind.MAINTENANCE, broker), true)
                  .toList());
    }
    assertThat(Partitions.of(fence(image, 1)).leader()).isEqualTo(leader);
  }

  @ParameterizedTest
  @CsvSource({"haaa, 2", "hfaa, 1"})
  void anEligibleReplicaWithAHungDiskLeadsOnlyIfNoOtherCan(String brokers, int leader) {
    ClusterImage image =
        Partitions.cluster(
            brokers, "123 isr 3 elr 12 led by 3", Map.of("min.insync.replicas", "3"));
    assertThat(Partitions.of(fence(image, 3)).leader()).isEqualTo(leader);
  }

  @ParameterizedTest
  @CsvSource({"1 isr 1 led by 1", "1 isr 1 led by -"})
  void aStandaloneBrokerLeadsInANewEpochAfterEachStart(String partition) {
    ClusterImage before = Partitions.cluster("afff", partition, Map.of());
    ClusterImage after = before.apply(new Elections(before).changesWithNewLeaderEpochs(1));
    assertThat(Partitions.of(after).leader()).isOne();
    assertThat(Partitions.of(after).leaderEpoch())
        .isEqualTo(Partitions.of(before).leaderEpoch() + 1);
  }

  @ParameterizedTest
  @CsvSource({"123 isr 123 led by 2, NONE", "123 isr 23 led by 2, PREFERRED_LEADER_NOT_AVAILABLE"})
  void onlyARefusedElectionHasAMessage(String partition, Errors error) {
    ElectLeaders.Result result =
        new ElectLeaders(ElectionType.PREFERRED, Optional.empty(), Optional.empty())
            .decide(Partitions.cluster("aaaa", partition, Map.of()), 0)
            .response()
            .getFirst();
    assertThat(result.error()).isEqualTo(error);
    assertThat(result.message().isPresent()).isEqualTo(error != Errors.NONE);
  }

  @Test
  void aProposalDoesNotWaitBehindTheCommandsOfClients() {
    assertThat(new AlterPartition(1, 1, List.of()).isFromClusterNode()).isTrue();
  }

  /** An eligible replica would otherwise lead later with records that the new leader lacks. */
  @Test
  void noOtherReplicaStaysEligibleAfterAnUncleanElection() {
    ClusterImage image =
        Partitions.cluster("ffaa", "123 isr 1 elr 2 led by -", Map.of("min.insync.replicas", "3"));
    ElectLeaders.Comparison comparison =
        new ElectLeaders.Comparison(
            image, Map.of(new TopicPartition("words", 0), new ElectLeaders.Choice(3, 0, false)));
    ElectLeaders election =
        new ElectLeaders(ElectionType.UNCLEAN, Optional.empty(), Optional.of(comparison));
    assertThat(Partitions.show(image.apply(election.decide(image, 0).records())))
        .isEqualTo("123 isr 3 led by 3");
  }
}
