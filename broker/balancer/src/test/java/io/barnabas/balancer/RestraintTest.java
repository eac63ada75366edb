package io.barnabas.balancer;

import static io.barnabas.balancer.ModelCluster.HEAL_AFTER_SECONDS;
import static io.barnabas.balancer.ModelCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.UnregisterController;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.topic.AlterPartitionReassignments;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import io.barnabas.reports.balancer.BalancerReport;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** When the balancer waits, and when it must not. */
class RestraintTest {
  private static final int SETTLE_SECONDS = 40;

  private final ModelCluster cluster = new ModelCluster(1);

  /** Starts brokers, and creates the topic t with two replicas of each partition, in turn. */
  private Uuid begin(int brokers, int partitions, long mebibytes) {
    IntStream.rangeClosed(1, brokers).forEach(id -> cluster.start(id, Optional.empty()));
    List<List<Integer>> replicas =
        IntStream.range(0, partitions)
            .mapToObj(i -> List.of(i % brokers + 1, (i + 1) % brokers + 1))
            .toList();
    return cluster.createTopic("t", replicas, mebibytes * MIB);
  }

  private void restart(int broker, String rack) {
    cluster.kill(broker);
    cluster.start(broker, Optional.of(rack));
  }

  private List<ManagedMove> moves() {
    return cluster.rules().started();
  }

  private BalancerReport.Wait waiting() {
    return cluster.report().waiting().orElseThrow();
  }

  private void passUntil(long timeMs) {
    cluster.pass((timeMs - cluster.nowMs()) / 1_000);
  }

  private int replicasOn(int broker) {
    return cluster.directory(broker).sizes().size();
  }

  @Test
  void racksWaitUntilAllBrokersHaveOneAndTheClusterIsStill() {
    cluster.setSettleSeconds(SETTLE_SECONDS);
    begin(4, 24, 1);
    restart(4, "b");
    cluster.pass(3 * SETTLE_SECONDS);
    assertThat(moves()).isEmpty();
    assertThat(waiting().reason().text()).isEqualTo("broker 1 has no broker.rack");
    restart(3, "b");
    restart(2, "a");
    restart(1, "a");
    assertThat(waiting().work()).isEqualTo("spread replicas over racks");
    long untilMs = waiting().untilMs().orElseThrow();
    cluster.pass(SETTLE_SECONDS - 1);
    assertThat(moves()).isEmpty();
    cluster.failOver();
    passUntil(untilMs);
    assertThat(cluster.report().waiting()).isEmpty();
    assertThat(moves()).hasSize(12);
  }

  @Test
  void aFillWaitsForTheElectionsAfterACrashOfAllBrokers() {
    Uuid topic = begin(3, 12, 1);

    cluster.forEachPartition((id, partition) ->
        change(
            id,
            partition,
            PartitionImage.NO_LEADER,
            new IsrTrust(IsrTrust.Comparison.NONE, partition.isr(), 0)));
    cluster.start(4, Optional.empty());
    cluster.pass(SETTLE_SECONDS);
    assertThat(cluster.image().partition(topic, 0).orElseThrow().leader())
        .isEqualTo(PartitionImage.NO_LEADER);

    cluster.forEachPartition(
        (id, partition) -> change(id, partition, partition.isr().getFirst(), IsrTrust.FULL));
    cluster.pass(3 * SETTLE_SECONDS);
    assertThat(replicasOn(4)).isEqualTo(6);
  }

  @Test
  void aFillThatLacksDiskSpaceSaysSoOnce() {
    begin(3, 12, 1);
    cluster.fill(4, 0.75);
    cluster.start(4, Optional.empty());
    cluster.start(5, Optional.empty());
    cluster.pass(10 * SETTLE_SECONDS);
    assertThat(replicasOn(4)).isZero();
    assertThat(replicasOn(5)).isEqualTo(4);
    assertThat(cluster.warnings()).singleElement().asString().contains("broker 4", "70 %");
  }

  private void change(PartitionId id, PartitionImage before, int leader, IsrTrust trust) {
    var state =
        new MetadataRecord.LeaderAndIsr(
            id.partition(),
            leader,
            before.isr(),
            before.elr(),
            before.leaderEpoch() + 1,
            before.partitionEpoch() + 1,
            trust);
    cluster.apply(
        List.of(
            new MetadataRecord.PartitionChanged(
                id.topicId(), id.partition(), before.withLeaderAndIsr(state), Causes.UNRECORDED)));
  }

  @Test
  void aFillWaitsUntilTheClusterHasBeenStillAfterAnOperatorsReassignment() {
    cluster.setSettleSeconds(SETTLE_SECONDS);
    begin(3, 12, 1);
    Uuid own = cluster.createTopic("own", List.of(List.of(1)), 1_200 * MIB);
    cluster.start(4, Optional.empty());
    cluster.pass(SETTLE_SECONDS - 1);
    assertThat(moves()).isEmpty();
    Target target = new Target(new TopicPartition("own", 0), Optional.of(List.of(4)));
    cluster.submit(new AlterPartitionReassignments(List.of(target), true));
    assertThat(waiting().work()).isEqualTo("fill broker 4");
    assertThat(waiting().untilMs()).isEmpty();
    cluster.pass(60 + SETTLE_SECONDS - 1);
    assertThat(cluster.image().partition(own, 0).orElseThrow().replicas()).containsExactly(4);
    assertThat(moves()).isEmpty();
    cluster.pass(10);
    assertThat(replicasOn(4)).isEqualTo(7);
  }

  @Test
  void aNewBrokerGetsNoPartitionsOnlyCopy() {
    cluster.start(1, Optional.empty());
    cluster.createTopic("t", Collections.nCopies(4, List.of(1)), MIB);
    cluster.start(2, Optional.empty());
    cluster.pass(60);
    assertThat(moves()).isEmpty();
  }

  @Test
  void oneLostBrokerOfThreeIsReplaced() {
    begin(3, 3, 1);
    cluster.kill(3);
    passUntil(cluster.report().absent().getFirst().replaceAtMs().orElseThrow());
    cluster.pass(1);
    assertThat(replicasOn(3)).isZero();
  }

  @Test
  void noHealingIsAnnouncedDuringAMassOutage() {
    begin(6, 12, 1);
    cluster.kill(1);
    cluster.kill(4);
    assertThat(cluster.report().absent()).hasSize(2).allMatch(it -> it.replaceAtMs().isEmpty());
    assertThat(waiting().reason().cause()).isEqualTo("BROKERS_AWAY");
  }

  @Test
  void anEmptyBrokerThatIsDownAndHasNoRackIsNamed() {
    begin(4, 8, 1);
    cluster.start(5, Optional.empty());
    cluster.kill(5);
    IntStream.rangeClosed(1, 4).forEach(id -> restart(id, id <= 2 ? "a" : "b"));

    cluster.pass(30);

    assertThat(moves()).isEmpty();
    assertThat(waiting().reason().text()).isEqualTo("broker 5 has no broker.rack");
  }

  @Test
  void aRackThatIsTooSmallIsNamed() {
    begin(4, 8, 1);
    IntStream.rangeClosed(1, 4).forEach(id -> restart(id, id == 4 ? "A" : "a"));
    cluster.pass(30);
    assertThat(moves()).isEmpty();
    assertThat(waiting().reason().cause()).isEqualTo("RACK_TOO_SMALL");
  }

  @Test
  void failoversDoNotPutHealingOff() {
    begin(4, 8, 1);
    cluster.kill(4);
    for (int i = 0; i < 3; i++) {
      cluster.failOver();
      cluster.pass(HEAL_AFTER_SECONDS / 2);
    }
    assertThat(replicasOn(4)).isZero();
  }

  @Test
  void aBrokerThatWasLostOnceIsAwaitedAgain() {
    begin(4, 0, 0);
    cluster.createTopic("slow", List.of(List.of(2, 4)), 1_000 * MIB);
    cluster.kill(4);
    cluster.pass(HEAL_AFTER_SECONDS + 4);
    cluster.start(4, Optional.empty());
    cluster.createTopic("fresh", List.of(List.of(3, 4)), MIB);
    cluster.kill(4);
    cluster.failOver();
    cluster.pass(HEAL_AFTER_SECONDS - 1);
    assertThat(moves()).hasSize(1);
  }

  @Test
  void aMoveToABrokerThatIsStoppedForMaintenanceIsGivenUp() {
    begin(4, 0, 0);
    Uuid topic = cluster.createTopic("big", List.of(List.of(1, 2)), 200 * MIB);
    cluster.kill(2);
    cluster.pass(HEAL_AFTER_SECONDS + 4);
    int target = moves().getFirst().added().getFirst();
    cluster.submit(
        new ApplyBalancerRequest(new BalancerRequest.Maintenance(target, true), List.of()));
    cluster.kill(target);
    cluster.start(5, Optional.empty());
    cluster.start(6, Optional.empty());
    cluster.pass(60);
    assertThat(cluster.image().partition(topic, 0).orElseThrow().replicas())
        .hasSize(2)
        .doesNotContain(2, target);
  }

  @Test
  void aDedicatedControllerInMaintenanceHoldsNoFillUp() {
    begin(3, 12, 1);
    var controller =
        new MetadataRecord.ControllerImage(9, new Uuid(9, 9), List.of(), Features.supported());
    cluster.apply(List.of(new MetadataRecord.ControllerRegistered(controller)));
    cluster.submit(new ApplyBalancerRequest(new BalancerRequest.Maintenance(9, true), List.of()));
    cluster.start(4, Optional.empty());
    cluster.pass(30);
    assertThat(cluster.image().balancer().nodesMarked(Mark.Kind.MAINTENANCE)).containsExactly(9);
    assertThat(replicasOn(4)).isEqualTo(6);
    cluster.submit(new UnregisterController(9));
    assertThat(cluster.image().balancer().marks()).isEmpty();
  }

  @Test
  void brokersOfOneReleaseHealBeforeTheUpgradeIsFinalized() {
    begin(4, 8, 1);
    var newer =
        new FeatureRange(Features.RELEASE, (short) 0, (short) (Features.newestRelease() + 1));
    for (BrokerImage old : cluster.image().brokers().values()) {
      BrokerImage upgraded =
          new BrokerImage(
              old.id(),
              old.epoch(),
              old.incarnation(),
              old.rack(),
              List.of(),
              List.of(),
              List.of(newer),
              false,
              false);
      cluster.apply(List.of(new MetadataRecord.BrokerRegistered(upgraded)));
    }
    cluster.kill(4);
    cluster.pass(HEAL_AFTER_SECONDS + 10);
    assertThat(replicasOn(4)).isZero();
  }
}
