package io.barnabas.admin.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReplicaPlanTest {
  /** Two racks; broker 5 is away. */
  private static final List<Broker> BROKERS =
      List.of(
          new Broker(1, Optional.of("a"), Status.ACTIVE, Optional.empty(), Set.of()),
          new Broker(2, Optional.of("a"), Status.ACTIVE, Optional.empty(), Set.of()),
          new Broker(3, Optional.of("b"), Status.ACTIVE, Optional.empty(), Set.of()),
          new Broker(4, Optional.of("b"), Status.ACTIVE, Optional.empty(), Set.of()),
          new Broker(5, Optional.of("c"), Status.AWAY, Optional.empty(), Set.of()));

  private static Partition partition(int number, Integer... replicas) {
    return Partition.settled(new TopicPartition("t", number), List.of(replicas), 0);
  }

  private static List<List<Integer>> targets(List<Move> moves) {
    return moves.stream().map(Move::to).toList();
  }

  @Test
  void replicasOfALeavingBrokerMoveWithinItsRack() {
    List<Partition> partitions =
        List.of(partition(0, 3, 1), partition(1, 1, 3), partition(2, 2, 1), partition(3, 2, 4));
    assertThat(targets(new ReplicaPlan(BROKERS, partitions).movesToEmptyBroker(3, List.of(3))))
        .containsExactly(List.of(4, 1), List.of(1, 4));
  }

  @Test
  void noReplicaMovesToAnotherBrokerThatLeaves() {
    List<Partition> partitions = List.of(partition(0, 3, 1), partition(1, 3, 4), partition(2, 4));
    assertThat(targets(new ReplicaPlan(BROKERS, partitions).movesToEmptyBroker(3, List.of(3, 4))))
        .hasSize(2)
        .allSatisfy(target -> assertThat(target).containsExactlyInAnyOrder(1, 2));
  }

  @Test
  void newReplicasGoToOtherRacksAndPreferredLeadersStay() {
    List<Partition> partitions = List.of(partition(0, 1), partition(1, 1), partition(2, 1, 3));
    assertThat(
            targets(new ReplicaPlan(BROKERS, partitions).movesToReplicationFactor(Map.of("t", 2))))
        .containsExactly(List.of(1, 4), List.of(1, 3));
    assertThat(
            targets(new ReplicaPlan(BROKERS, partitions).movesToReplicationFactor(Map.of("t", 1))))
        .containsExactly(List.of(1));
    assertThat(new ReplicaPlan(BROKERS, partitions).movesToReplicationFactor(Map.of("u", 2)))
        .isEmpty();
  }

  @Test
  void replicasOnBrokersThatAreAwayGoFirst() {
    List<Partition> partitions = List.of(partition(0, 5, 1, 3), partition(1, 2, 9, 4, 1));
    assertThat(
            targets(new ReplicaPlan(BROKERS, partitions).movesToReplicationFactor(Map.of("t", 2))))
        .containsExactly(List.of(1, 3), List.of(2, 4));
  }

  @Test
  void aPlanFailsWithTooFewBrokers() {
    List<Partition> partitions = List.of(partition(0, 1, 2, 3, 4));
    assertThatThrownBy(() -> new ReplicaPlan(BROKERS, partitions).movesToEmptyBroker(3, List.of(3)))
        .isInstanceOf(AdminException.class)
        .hasMessageStartingWith("There is no other broker for a replica of t-0.");
    assertThatThrownBy(
            () -> new ReplicaPlan(BROKERS, partitions).movesToReplicationFactor(Map.of("t", 5)))
        .isInstanceOf(AdminException.class);
  }
}
