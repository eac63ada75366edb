package io.barnabas.balancer;

import static io.barnabas.balancer.ModelCluster.HEAL_AFTER_SECONDS;
import static io.barnabas.balancer.ModelCluster.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.balancer.moves.AdvanceMoves;
import io.barnabas.balancer.moves.ApplyBalancerRequest;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.RebootstrappedBrokers;
import io.barnabas.metadata.partition.RestoredMetadata;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.topic.AlterPartitionReassignments.Target;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** States in which a move could lose records, or keep the balancer from its work for ever. */
class MoveHazardsTest {
  private final ModelCluster cluster = new ModelCluster(1);
  private Uuid topic = Uuid.ZERO_UUID;

  private void begin(int brokers, List<List<Integer>> replicas) {
    IntStream.rangeClosed(1, brokers).forEach(id -> cluster.start(id, Optional.empty()));
    topic = cluster.createTopic("t", replicas, 100 * MIB);
  }

  private PartitionImage partition(int number) {
    return cluster.image().partition(topic, number).orElseThrow();
  }

  private void queue(int first, int count, List<Integer> to) {
    cluster.submit(
        new ApplyBalancerRequest(
            new BalancerRequest.Queue(
                Cause.of(Cause.Type.REPLICAS_REQUESTED),
                new ManagedMove.Pace(0, 1),
                Collections.nCopies(count, 0L)),
            IntStream.range(first, first + count)
                .mapToObj(number -> new Target(new TopicPartition("t", number), Optional.of(to)))
                .toList()));
  }

  private void move(List<Integer> to) {
    queue(0, 1, to);
    advance(Set.of());
    assertThat(partition(0).isReassigning()).isTrue();
  }

  private void advance(Set<Integer> lost) {
    cluster.submit(new AdvanceMoves(lost, 2, Optional.empty()));
  }

  private void cancel() {
    cluster.submit(new ApplyBalancerRequest(new BalancerRequest.Cancel(), List.of()));
  }

  private void lead(int number, int leader, List<Integer> isr, List<Integer> elr) {
    PartitionImage now = partition(number);
    MetadataRecord.LeaderAndIsr state =
        new MetadataRecord.LeaderAndIsr(
            number,
            leader,
            isr,
            elr,
            now.leaderEpoch() + 1,
            now.partitionEpoch() + 1,
            IsrTrust.FULL);
    cluster.apply(
        List.of(
            new MetadataRecord.LeadersChanged(
                topic, List.of(state), Causes.of(Cause.Type.CONFIG_CHANGED))));
  }

  /** The backup's new replica has only the first records. */
  @Test
  void aRestoreDoesNotCompleteAMoveBeforeItsReplicasAreCompared() {
    begin(2, List.of(List.of(1)));
    move(List.of(2));
    cluster.apply(RebootstrappedBrokers.records(cluster.image(), Set.of()));
    cluster.apply(RestoredMetadata.records(cluster.image()));
    cluster.start(2, Optional.empty());
    assertThat(partition(0).replicas()).containsExactly(2, 1);
    assertThat(RestoredMetadata.isAwaitingComparison(partition(0))).isTrue();
  }

  @Test
  void aNewReplicaThatMayBeTheLastWithAllRecordsIsNotGivenUp() {
    begin(5, List.of(List.of(1, 2, 3)));
    move(List.of(3, 4, 5));
    for (int leader : List.of(1, PartitionImage.NO_LEADER)) {
      lead(0, leader, List.of(1), List.of(4));
      advance(Set.of(4));
      queue(0, 1, List.of(1, 2, 3));
      cancel();
      assertThat(partition(0).elr()).containsExactly(4);
    }
  }

  @Test
  void aCancelledMoveToFewerReplicasKeepsThemAll() {
    begin(4, List.of(List.of(1, 2, 3)));
    move(List.of(4));
    cancel();
    assertThat(partition(0).replicas()).containsExactly(1, 2, 3);
    assertThat(partition(0).isReassigning()).isFalse();
  }

  @Test
  void aBrokerThatSaysItIsFullIsNoTarget() {
    begin(5, List.of(List.of(1, 2, 3), List.of(5, 1, 2)));
    BrokerImage broker = cluster.image().broker(4).orElseThrow();
    List<Uuid> directories = List.of(new Uuid(4, 4));
    cluster.apply(
        List.of(
            new MetadataRecord.BrokerRegistered(
                broker.withDirectories(directories, List.of()).withFullDirectories(directories),
                Cause.of(Cause.Type.DISK_FULL, 4))));
    cluster.kill(3);
    cluster.pass(HEAL_AFTER_SECONDS + 20);
    assertThat(partition(0).replicas()).containsExactlyInAnyOrder(1, 2, 5);
  }

  @Test
  void aQueuedMoveWithoutALeaderDoesNotEndThePlanning() {
    begin(3, Collections.nCopies(12, List.of(1, 2, 3)));
    cluster.start(4, Optional.empty());
    cluster.pass(5);
    int waiting = cluster.image().balancer().queued().lastKey().partition();
    lead(waiting, PartitionImage.NO_LEADER, List.of(1), List.of());
    cluster.pass(200);
    assertThat(cluster.image().balancer().hasMoves()).isFalse();
    assertThat(cluster.image().balancer().marks()).isEmpty();
  }

  @Test
  @Tag("slow")
  void theQueueHasALimit() {
    int most = ApplyBalancerRequest.MAX_TARGETS;
    begin(2, Collections.nCopies(10 * most + 1, List.of(1)));
    IntStream.range(0, 10).forEach(i -> queue(i * most, most, List.of(2)));
    assertThatThrownBy(() -> queue(10 * most, 1, List.of(2)))
        .isInstanceOf(PolicyViolationException.class);
    cancel();
    assertThat(cluster.image().balancer().hasMoves()).isFalse();
  }
}
