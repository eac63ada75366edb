package io.barnabas.metadata.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Clusters;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RecordCodec;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.UnreadableMetadataException;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.reports.events.EventKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ClusterHistoryTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);

  private MetadataSnapshot state =
      new MetadataSnapshot(Clusters.ofBrokers(3), ClusterHistory.EMPTY);
  private long nowMs;

  ClusterHistoryTest() {
    apply(Features.bootstrapRecords(state.image()));
  }

  private void apply(List<MetadataRecord> records) {
    state = state.apply(records, ++nowMs);
  }

  private void create(String name, int partitions, List<Integer> replicas) {
    Uuid id = new Uuid(5, name.hashCode());
    List<MetadataRecord> records =
        new ArrayList<>(List.of(new MetadataRecord.TopicCreated(name, id)));
    for (int number = 0; number < partitions; number++) {
      records.add(
          new MetadataRecord.PartitionAdded(
              id, number, new PartitionImage(replicas, replicas, replicas.getFirst(), 0, 0)));
    }
    apply(records);
  }

  /** Gives all partitions of a topic a leader and an ISR. */
  private void lead(String name, List<Integer> isr, Cause cause) {
    TopicImage topic = state.image().topicByName(name).orElseThrow();
    int epoch = (int) nowMs;
    List<MetadataRecord.LeaderAndIsr> led =
        topic.partitions().keySet().stream()
            .map(n ->
                new MetadataRecord.LeaderAndIsr(
                    n, isr.getFirst(), isr, List.of(), epoch, epoch, IsrTrust.FULL))
            .toList();
    apply(List.of(new MetadataRecord.LeadersChanged(topic.id(), led, Causes.of(cause))));
  }

  private void flap(String name, List<Integer> smaller, List<Integer> larger, int times) {
    for (int i = 0; i < times; i++) {
      lead(name, smaller, Cause.of(Cause.Type.FOLLOWER_SLOW, larger.getLast()));
      lead(name, larger, Cause.of(Cause.Type.FOLLOWER_CAUGHT_UP, larger.getLast()));
    }
  }

  private List<MetadataRecord> fence(int broker) {
    Cause cause = Cause.of(Cause.Type.CONNECTION_LOST, broker);
    return new FenceBrokers(List.of(new FenceBrokers.Incarnation(1, cause)))
        .decide(state.image(), 0)
        .records();
  }

  private Stream<StoredEvent> of(String topic) {
    return state.history().partitionEvents(topic::equals, OptionalInt.empty());
  }

  private static int droppableBytes(Stream<StoredEvent> events) {
    return events.filter(each -> !each.isCurrent()).mapToInt(StoredEvent::length).sum();
  }

  @Test
  void aFlappingPartitionKeepsItsLeaderAndItsAbsentReplicaAndDisplacesNoOther() {
    create("calm", 1, ALL);
    create("flaps", 1, ALL);
    flap("calm", List.of(1, 2), ALL, 3);
    Cause crash = Cause.of(Cause.Type.CRASH, 1);
    lead("flaps", List.of(2, 3), crash);
    long crashMs = nowMs;
    flap("flaps", List.of(2), List.of(2, 3), 1_000);
    assertThat(of("calm")).hasSize(7);
    assertThat(droppableBytes(of("flaps"))).isBetween(7 << 10, 8 << 10);
    assertThat(of("flaps").toList().getLast().sequence()).isEqualTo(state.history().lastSequence());
    assertThat(of("flaps").filter(StoredEvent::isCurrent).map(StoredEvent::event))
        .allMatch(event -> event.cause().equals(crash) && event.timeMs() == crashMs)
        .extracting(ClusterEvent::kind)
        .containsExactly(EventKind.LEADER_CHANGED, EventKind.ISR_SHRANK);
  }

  @Test
  void failoversOfTenThousandPartitionsCostTheLogLittleAndLeaveOtherHistory() {
    create("calm", 1, List.of(2, 3));
    flap("calm", List.of(2), List.of(2, 3), 2);
    create("large", 10_000, ALL);
    List<MetadataRecord> failover = fence(1);
    assertThat(RecordCodec.encode(failover, ReleaseLevels.HISTORY).length)
        .isLessThan(RecordCodec.encode(failover, (short) 1).length + 20);
    apply(failover);
    for (int i = 0; i < 4; i++) {
      lead("large", ALL, Cause.of(Cause.Type.PREFERRED_AUTOMATIC));
      lead("large", List.of(2, 3), Cause.of(Cause.Type.SESSION_TIMEOUT, 1));
    }
    assertThat(of("calm")).hasSize(5);
    assertThat(state.history().nodeEvents().map(StoredEvent::kind))
        .containsExactly(EventKind.BROKER_FENCED);
    assertThat(droppableBytes(of("large")))
        .isBetween(ClusterHistory.PARTITIONS_BYTES / 2, ClusterHistory.PARTITIONS_BYTES);
    assertThat(
            of("large")
                .filter(StoredEvent::isCurrent)
                .map(each -> each.event().cause().type())
                .toList())
        .hasSize(20_000)
        .containsOnly(Cause.Type.SESSION_TIMEOUT);
  }

  @Test
  void newPartitionsShortenTheTimelinesOfOthersAndDeletedOnesAreForgotten() {
    create("old", 1, ALL);
    flap("old", List.of(1, 2), ALL, 200);
    create("large", 10_000, ALL);
    assertThat(droppableBytes(of("old"))).isBetween(1, ClusterHistory.PARTITIONS_BYTES / 10_000);
    Uuid large = state.image().topicByName("large").orElseThrow().id();
    apply(List.of(new MetadataRecord.TopicDeleted(large)));
    assertThat(of("large")).isEmpty();
    flap("old", List.of(1, 2), ALL, 200);
    assertThat(droppableBytes(of("old"))).isGreaterThan(7 << 10);
  }

  @Test
  void onlyTheLatestFormerNodesAreRemembered() {
    for (int id = 100; id < 200; id++) {
      apply(List.of(new MetadataRecord.BrokerRegistered(Clusters.broker(id, Optional.empty()))));
      apply(List.of(new MetadataRecord.BrokerUnregistered(id, 1)));
    }
    assertThat(state.history().nodeEvents().map(StoredEvent::node).distinct())
        .hasSize(ClusterHistory.MAX_FORMER_NODES + 1)
        .contains(199);
  }

  @Test
  void belowItsLevelThereIsNoHistoryAndSnapshotsAreAsBefore() {
    ClusterImage old =
        state
            .image()
            .apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1)));
    state = new MetadataSnapshot(old, ClusterHistory.EMPTY);
    create("t", 1, ALL);
    assertThat(state.history().beganMs()).isEmpty();
    assertThat(state.encode()).isEqualTo(ImageCodec.encode(state.image()));
    apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, ReleaseLevels.HISTORY)));
    assertThat(state.history().beganMs()).hasValue(nowMs);
    apply(fence(1));
    assertThat(of("t").map(StoredEvent::kind))
        .containsExactly(EventKind.LEADER_CHANGED, EventKind.ISR_SHRANK);
  }

  @Test
  void aSnapshotHasTheHistory() {
    create("t", 3, ALL);
    apply(fence(1));
    List<ClusterEvent> events = of("t").map(StoredEvent::event).toList();
    byte[] bytes = state.encode();
    state = MetadataSnapshot.decode(bytes);
    assertThat(of("t").map(StoredEvent::event)).hasSize(9).isEqualTo(events);
    assertThat(state.encode()).isEqualTo(bytes);
  }

  @Test
  void corruptSnapshotsAreReadOrRefusedWithASentence() {
    create("t", 3, ALL);
    apply(fence(1));
    byte[] whole = state.encode();
    int historyAt = ImageCodec.encode(state.image()).length;
    int refused = 0;
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] bytes = Arrays.copyOf(whole, whole.length - (seed % 4 == 0 ? random.nextInt(50) : 0));
      bytes[random.nextInt(historyAt, bytes.length)] = (byte) random.nextInt();
      try {
        ClusterHistory read = MetadataSnapshot.decode(bytes).history();
        assertThat(
                Stream.concat(
                        read.nodeEvents(), read.partitionEvents(_ -> true, OptionalInt.empty()))
                    .map(StoredEvent::event)
                    .toList())
            .hasSizeLessThanOrEqualTo(10);
      } catch (UnreadableMetadataException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(500);
  }
}
