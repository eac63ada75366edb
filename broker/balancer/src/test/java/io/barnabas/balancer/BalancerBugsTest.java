package io.barnabas.balancer;

import static io.barnabas.balancer.ModelCluster.HEAL_AFTER_SECONDS;
import static io.barnabas.balancer.ModelCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/**
 * What users of other balancers have reported, each as a test of ours. The throttle's rate is
 * tested on whole nodes, in the server's {@code BalancerTest}.
 */
class BalancerBugsTest {
  private final ModelCluster cluster = new ModelCluster(1);

  /** Starts brokers, and creates the topic t with three replicas of each partition, in turn. */
  private Uuid begin(int brokers, int partitions, long mebibytes) {
    IntStream.rangeClosed(1, brokers).forEach(id -> cluster.start(id, Optional.empty()));
    List<List<Integer>> replicas =
        IntStream.range(0, partitions)
            .mapToObj(i -> List.of(i % brokers + 1, (i + 1) % brokers + 1, (i + 2) % brokers + 1))
            .toList();
    return cluster.createTopic("t", replicas, mebibytes * MIB);
  }

  private List<ManagedMove> moves() {
    return cluster.rules().started();
  }

  private Optional<Cause.Type> stall() {
    return cluster.image().balancer().stall().map(Cause::type);
  }

  private int replicasOn(int broker) {
    return cluster.directory(broker).sizes().size();
  }

  private List<Integer> replicas(Uuid topic, int partition) {
    return cluster.image().partition(topic, partition).orElseThrow().replicas();
  }

  /** Cruise Control 150: moves cripple clients. */
  @Test
  void aBrokerTakesTwoLargeCopiesAtOnce() {
    begin(3, 12, 100);
    cluster.start(4, Optional.empty());
    List<Integer> atOnce = new ArrayList<>();
    for (int second = 0; second < 60; second++) {
      cluster.pass(1);
      atOnce.add(cluster.image().balancer().running().size());
    }
    assertThat(atOnce).contains(2).allMatch(count -> count <= 2);
    assertThat(replicasOn(4)).isEqualTo(9);
  }

  /** Redpanda 9593: moves crawl. */
  @Test
  void smallPartitionsDoNotWaitInLine() {
    begin(3, 200, 1);
    cluster.start(4, Optional.empty());
    cluster.pass(15);
    assertThat(replicasOn(4)).isEqualTo(150);
  }

  /** Cruise Control 477 and 642: nothing heals before there are enough metrics. */
  @Test
  void aNewControllerHealsAsSoonAsTheTimeHasPassed() {
    begin(4, 8, 1);
    cluster.kill(4);
    cluster.failOver();
    cluster.pass(HEAL_AFTER_SECONDS + 4);
    assertThat(replicasOn(4)).isZero();
  }

  /** Cruise Control 2078 and 2385: throttles collide with the operator's. */
  @Test
  void noSettingIsTouched() {
    begin(3, 12, 50);
    ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
    cluster.apply(
        List.of(
            new MetadataRecord.ConfigChanged(
                all, "leader.replication.throttled.rate", Optional.of("9"))));
    var before = Map.copyOf(cluster.image().configs());
    cluster.start(4, Optional.empty());
    for (int second = 0; second < 40; second++) {
      cluster.pass(1);
      assertThat(cluster.image().configs()).isEqualTo(before);
    }
    assertThat(replicasOn(4)).isEqualTo(9);
  }

  /** Cruise Control 2365: a restart forgets the plan, and there is always another. */
  @Test
  void aNewControllerFinishesThePlanAndThenMovesNothing() {
    begin(3, 12, 100);
    cluster.start(4, Optional.empty());
    cluster.pass(6);
    assertThat(cluster.image().balancer().queued()).isNotEmpty();
    for (int second = 0; second < 40; second++) {
      cluster.failOver();
      cluster.pass(1);
    }
    assertThat(replicasOn(4)).isEqualTo(9);
    cluster.pass(10);
    int made = moves().size();
    cluster.pass(200);
    assertThat(moves()).hasSize(made);
    assertThat(moves().stream().mapToInt(move -> move.added().size()).sum()).isEqualTo(9);
  }

  @Test
  void aSuccessorGoesOnHealingWithoutWaitingAgain() {
    begin(4, 24, 60);
    cluster.kill(4);
    cluster.pass(HEAL_AFTER_SECONDS + 3);
    assertThat(cluster.image().balancer().queued()).isNotEmpty();
    while (replicasOn(4) > 0) {
      assertThat(cluster.image().balancer().running()).isNotEmpty();
      cluster.failOver();
      cluster.pass(3);
    }
  }

  /** With two replicas, the move cannot complete without the one that stays. */
  @Test
  void aMoveWhoseOtherReplicaIsLostIsTurnedIntoAHealing() {
    IntStream.rangeClosed(1, 5).forEach(id -> cluster.start(id, Optional.empty()));
    Uuid topic = cluster.createTopic("t", List.of(List.of(1, 2)), 200 * MIB);
    cluster.fill(1, 0.9);
    cluster.pass(4);
    cluster.kill(2);
    cluster.pass(60);
    assertThat(replicas(topic, 0)).hasSize(2).doesNotContain(1, 2);
  }

  /** Cruise Control 1137: healing during a mass outage. */
  @Test
  void nothingHealsWhileAThirdIsAway() {
    begin(6, 12, 1);
    cluster.kill(1);
    cluster.kill(4);
    cluster.pass(100);
    assertThat(moves()).isEmpty();
    assertThat(stall()).contains(Cause.Type.BROKERS_AWAY);
    cluster.start(4, Optional.empty());
    cluster.pass(10);
    assertThat(replicasOn(1)).isZero();
    assertThat(stall()).isEmpty();
  }

  /** Strimzi's proposal 161: healing collides with rolling restarts. */
  @Test
  void aRollingRestartMovesNothing() {
    begin(4, 12, 1);
    for (int round = 0; round < 12; round++) {
      cluster.kill(round % 2 + 1);
      cluster.pass(HEAL_AFTER_SECONDS - 2);
      cluster.start(round % 2 + 1, Optional.empty());
      cluster.pass(1);
    }
    assertThat(moves()).isEmpty();
  }

  @Test
  void nothingMovesWhileABrokerRunsANewerRelease() {
    begin(4, 12, 1);
    BrokerImage old = cluster.image().broker(1).orElseThrow();
    var newer =
        new FeatureRange(Features.RELEASE, (short) 0, (short) (Features.newestRelease() + 1));
    cluster.apply(
        List.of(
            new MetadataRecord.BrokerRegistered(
                new BrokerImage(
                    1,
                    old.epoch(),
                    old.incarnation(),
                    old.rack(),
                    List.of(),
                    List.of(),
                    List.of(newer),
                    false,
                    false))));
    cluster.kill(4);
    cluster.pass(100);
    assertThat(moves()).isEmpty();
    assertThat(stall()).contains(Cause.Type.UPGRADE_UNDER_WAY);
  }

  /** Redpanda 5839: a planner that ignores its own moves empties a full node. */
  @Test
  void aFullDiskLosesNoMoreThanItMust() {
    begin(6, 24, 100);
    cluster.fill(1, 0.84);
    cluster.pass(300);
    assertThat(replicasOn(1)).as("of 12, each 2.5 %% of the disk").isEqualTo(6);
  }

  /** Redpanda 5894: after a controller change, all nodes count as unavailable. */
  @Test
  void aNewControllerWatchesALongAbsenceItselfForAWhile() {
    begin(4, 8, 1);
    cluster.kill(4);
    cluster.setMode(BalancerSettings.Mode.OFF);
    cluster.pass(10 * HEAL_AFTER_SECONDS);
    cluster.setMode(BalancerSettings.Mode.ON);
    cluster.failOver();
    cluster.pass(HEAL_AFTER_SECONDS / 6 - 1);
    assertThat(cluster.report().absent().getFirst().replaceAtMs().orElseThrow())
        .isGreaterThan(cluster.nowMs() + 2_000);
    assertThat(moves()).isEmpty();
    cluster.pass(6);
    assertThat(moves())
        .extracting(ManagedMove::cause)
        .containsOnly(Cause.of(Cause.Type.BROKER_LOST, 4));
  }

  /** Redpanda 26054: failed moves come without reasons. */
  @Test
  void aMoveThatWaitsOrIsGivenUpSaysWhy() {
    Uuid topic = begin(4, 12, 200);
    cluster.start(5, Optional.empty());
    cluster.pass(5);
    PartitionId moving = cluster.image().balancer().running().firstKey();
    List<Integer> from = cluster.image().balancer().move(moving).orElseThrow().from();
    cluster.kill(5);
    cluster.pass(1);
    assertThat(cluster.image().balancer().stall()).contains(Cause.of(Cause.Type.BROKER_AWAITED, 5));
    cluster.pass(HEAL_AFTER_SECONDS + 4);
    assertThat(replicas(topic, moving.partition())).isEqualTo(from);
    assertThat(cluster.rules().causes()).contains(Cause.of(Cause.Type.TARGET_LOST, 5));
  }

  @Test
  void threeBrokersWithThreeReplicasHaveNowhereToMove() {
    begin(3, 3, 1);
    cluster.kill(3);
    cluster.pass(HEAL_AFTER_SECONDS + 4);
    assertThat(cluster.image().balancer().stall()).contains(Cause.of(Cause.Type.NO_TARGET, 3));
  }

  @Test
  void anOperatorsMoveStaysWhenABrokerJoins() {
    Uuid topic = begin(3, 4, 1);
    List<Target> targets =
        IntStream.range(0, 4)
            .mapToObj(i -> new Target(new TopicPartition("t", i), Optional.of(List.of(3, 2, 1))))
            .toList();
    cluster.submit(new AlterPartitionReassignments(targets, true));
    cluster.start(4, Optional.empty());
    cluster.pass(100);
    assertThat(moves()).isEmpty();
    assertThat(replicas(topic, 0)).containsExactly(3, 2, 1);
  }

  @Test
  void proposalsAreOnlyNamedUntilTheModeIsOn() {
    begin(3, 12, 1);
    cluster.setMode(BalancerSettings.Mode.PROPOSE);
    cluster.start(4, Optional.empty());
    cluster.pass(50);
    assertThat(moves()).isEmpty();
    assertThat(stall()).contains(Cause.Type.ONLY_PROPOSED);
    cluster.setMode(BalancerSettings.Mode.ON);
    cluster.pass(10);
    assertThat(replicasOn(4)).isEqualTo(9);
  }

  @Test
  void aCancelUndoesUnfinishedMoves() {
    begin(3, 12, 200);
    cluster.start(4, Optional.empty());
    cluster.pass(6);
    assertThat(replicasOn(4)).isPositive();
    cluster.submit(new ApplyBalancerRequest(new BalancerRequest.Cancel(), List.of()));
    cluster.pass(100);
    assertThat(replicasOn(4)).isZero();
    assertThat(stall()).contains(Cause.Type.BALANCER_PAUSED);
  }

  @Test
  void internalTopicsGetThreeReplicasWhenOneBrokerBecomesThree() {
    cluster.start(1, Optional.empty());
    Uuid internal =
        cluster.createTopic(ModelCluster.INTERNAL, List.of(List.of(1), List.of(1)), MIB);
    Uuid own = cluster.createTopic("t", List.of(List.of(1)), MIB);
    cluster.start(2, Optional.empty());
    cluster.start(3, Optional.empty());
    cluster.pass(30);
    assertThat(replicas(internal, 0)).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(replicas(internal, 1)).containsExactlyInAnyOrder(1, 2, 3);
    assertThat(replicas(own, 0)).hasSize(1);
  }
}
