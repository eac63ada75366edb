package io.barnabas.balancer.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Disk;
import io.barnabas.balancer.plan.BalancePlan.Goal;
import io.barnabas.balancer.plan.BalancePlan.Load;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The limits of the moves that no emergency calls for. Disks have 100 bytes. */
class OptionalMovesTest {
  private static Broker broker(int id, String rack, long usedBytes) {
    return new Broker(
        id,
        Optional.of(rack).filter(name -> !name.isEmpty()),
        Status.ACTIVE,
        Optional.of(new Disk(usedBytes, 100, Set.of())),
        Set.of());
  }

  private static List<Partition> on(int count, long bytes, Integer... replicas) {
    return IntStream.range(0, count)
        .mapToObj(i -> Partition.settled(new TopicPartition("t", i), List.of(replicas), bytes))
        .toList();
  }

  private static BalancePlan plan(Goal goal, List<Partition> partitions, Broker... brokers) {
    return BalancePlan.of(List.of(brokers), partitions, Set.of(goal), 1_000);
  }

  @Test
  void racksFillNoDiskBeyondSeventyPercent() {
    BalancePlan plan =
        plan(
            Goal.RACKS,
            on(10, 5, 1, 2),
            broker(1, "a", 50),
            broker(2, "a", 50),
            broker(3, "b", 50));
    assertThat(plan.moves()).hasSize(4);
  }

  @Test
  void aFillStopsAtSeventyPercentEvenIfAllDisksAreFuller() {
    Broker added = broker(3, "", 72).with(Status.NEW);
    assertThat(plan(Goal.FILL, on(6, 1, 1, 2), broker(1, "", 75), broker(2, "", 75), added).moves())
        .isEmpty();
  }

  @Test
  void emptyPartitionsFillNoDisk() {
    Broker[] brokers = {broker(1, "a", 75), broker(2, "a", 75), broker(3, "b", 75)};
    assertThat(plan(Goal.RACKS, on(2, 0, 1, 2), brokers).moves()).hasSize(2);
    assertThat(plan(Goal.RACKS, on(2, 1, 1, 2), brokers).moves()).isEmpty();
  }

  @Test
  void aMistypedRackGetsNoReplicaOfEveryPartitionUnlessAnOperatorAsks() {
    Broker[] brokers = {broker(1, "a", 0), broker(2, "a", 0), broker(3, "a", 0), broker(4, "A", 0)};
    assertThat(plan(Goal.RACKS, on(6, 1, 1, 2), brokers).moves()).isEmpty();
    BalancePlan asked =
        BalancePlan.of(List.of(brokers), on(6, 1, 1, 2), EnumSet.allOf(Goal.class), 1_000);
    assertThat(asked.after().getLast().replicas()).isEqualTo(6);
  }

  @Test
  void healingDoesNotPreferTheOnlyBrokerWithARack() {
    BalancePlan plan =
        plan(Goal.REPLACE, on(6, 1, 1, 9), broker(1, "", 0), broker(2, "", 0), broker(3, "a", 0));
    assertThat(plan.after()).extracting(Load::replicas).containsExactly(6, 3, 3);
  }

  @Test
  void eachPartitionKeepsAReplicaOnAnOldBroker() {
    List<Broker> brokers = new ArrayList<>(List.of(broker(1, "", 0), broker(2, "", 0)));
    IntStream.rangeClosed(3, 6).forEach(id -> brokers.add(broker(id, "", 0).with(Status.NEW)));
    assertThat(BalancePlan.of(brokers, on(6, 1, 1, 2), Set.of(Goal.FILL), 1_000).moves())
        .isNotEmpty()
        .allSatisfy(move -> assertThat(move.to()).containsAnyOf(1, 2));
  }

  @Test
  void aDrainTakesNoOnlyCopyToANewBroker() {
    Broker added = broker(2, "", 0).with(Status.NEW);
    assertThat(plan(Goal.DISKS, on(17, 5, 1), broker(1, "", 85), added).moves()).isEmpty();
  }

  /** Broker 1 has returned after its loss, and is to be filled like the others. */
  @Test
  void aFillLeavesTheLastOldCopyOnABrokerThatHasReturned() {
    Broker returned = broker(1, "", 0).with(Status.NEW);
    Broker first = broker(2, "", 0).with(Status.NEW);
    Broker second = broker(3, "", 0).with(Status.NEW);
    assertThat(plan(Goal.FILL, on(9, 1, 1, 2), returned, first, second).moves()).isEmpty();
  }

  @Test
  void aNewBrokerGetsItsShareOfLeadersAndTheOldOnesAreNotEvenedOut() {
    Broker added = broker(3, "", 0).with(Status.NEW);
    BalancePlan plan =
        plan(Goal.LEADERS, on(9, 1, 1, 2, 3), broker(1, "", 0), broker(2, "", 0), added);
    assertThat(plan.after()).extracting(Load::leaders).containsExactly(6, 0, 3);
  }

  @Test
  void aDiskThatOtherFilesFillIsDrainedOnlyWhenItIsNearlyFull() {
    assertThat(plan(Goal.DISKS, on(3, 1, 1), broker(1, "", 82), broker(2, "", 0)).moves())
        .isEmpty();
    assertThat(plan(Goal.DISKS, on(3, 1, 1), broker(1, "", 95), broker(2, "", 0)).moves())
        .hasSize(3);
  }

  /** New replicas go to the directory with the fewest, until it has as many as the other. */
  @Test
  void anEmptyDiskBesideAFullOneTakesReplicas() {
    Map<TopicPartition, Long> held =
        Map.of(new TopicPartition("u", 0), 40L, new TopicPartition("u", 1), 35L);
    var directories =
        List.of(
            new BrokerLoads.Directory(100, 25, held),
            new BrokerLoads.Directory(100, 100, Map.of()));
    Optional<Disk> disk = new BrokerLoads(Map.of(2, directories)).disk(2);
    Broker jbod = new Broker(2, Optional.empty(), Status.ACTIVE, disk, Set.of());
    assertThat(plan(Goal.DISKS, on(17, 5, 1), broker(1, "", 85), jbod).moves())
        .extracting(Move::to)
        .containsExactly(List.of(2), List.of(2));
  }

  @Test
  void aCordonedEmptyDiskTakesNone() {
    var directories =
        List.of(
            new BrokerLoads.Directory(100, 25, Map.of(new TopicPartition("u", 0), 75L)),
            new BrokerLoads.Directory(100, 100, Map.of(), true));
    Optional<Disk> disk = new BrokerLoads(Map.of(2, directories)).disk(2);
    Broker jbod = new Broker(2, Optional.empty(), Status.ACTIVE, disk, Set.of());
    assertThat(plan(Goal.DISKS, on(17, 5, 1), broker(1, "", 85), jbod).moves()).isEmpty();
  }
}
