package io.barnabas.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage.MirroredGroup.Offset;
import io.barnabas.mirror.control.OffsetHistory.Progress;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** In these tests, the source's topics grow by one offset in each second. */
class OffsetHistoryTest {
  private static final Uuid FAST = new Uuid(1, 1);
  private static final Uuid SLOW = new Uuid(2, 2);
  private static final Map<Uuid, MirrorTopic> TOPICS =
      Map.of(
          FAST, MirrorTopic.copying("m", "fast", FAST),
          SLOW, MirrorTopic.copying("m", "slow", SLOW));

  private final HeapAllowance heap =
      new HeapAccount(128 << 20, () -> 0).of(MirrorDeclarations.MIRRORED_OFFSETS);
  private final OffsetHistory history =
      new OffsetHistory(
          ClusterImage.empty("c"),
          "m",
          new SimulatedWorld(1, SimulationOptions.defaults()).clock(),
          heap);

  private static OffsetReading reading(long second, int groups, int partitions) {
    OffsetReading reading = new OffsetReading(second * 1_000, TimeUnit.SECONDS.toNanos(second));
    List<Offset> offsets =
        IntStream.range(0, partitions).mapToObj(i -> new Offset(FAST, i, second, 0, "")).toList();
    IntStream.range(0, groups).forEach(i -> reading.add("group" + i, offsets));
    return reading;
  }

  private void round(OffsetReading reading, long fastEnd, long slowEnd) {
    Optional<List<Long>> ends = Optional.of(List.of(reading.beganMs() / 1_000));
    history.add(reading, Map.of(FAST, ends, SLOW, ends));
    history.markReachedCheckpoints(
        TOPICS,
        (id, end) ->
            end.getFirst() <= (id.equals(FAST) ? fastEnd : slowEnd)
                ? Progress.DECIDED
                : Progress.BEHIND);
  }

  private long completeSecond(Uuid topic) {
    return history.checkpointsFromLastReached(Set.of(topic)).getFirst().timeMs() / 1_000;
  }

  @Test
  void aTopicThatStandsStillKeepsItsCheckpointAndHoldsNoOtherTopicBack() {
    for (int second = 0; second <= 86_400; second += 5) {
      round(reading(second, 1, 1), second - 5, 100);
    }

    assertThat(completeSecond(SLOW)).isEqualTo(100);
    assertThat(completeSecond(FAST)).isEqualTo(86_395);
    assertThat(history.checkpointsFromLastReached(Set.of(SLOW))).hasSize(16);
  }

  @Test
  void aSteadyLagMovesGroupsBackByLessThanTwiceTheLag() {
    for (int second = 0; second <= 20_000; second += 5) {
      round(reading(second, 1, 1), second, second - 3_600);
      if (second > 3_600) {
        assertThat(second - completeSecond(SLOW)).isBetween(3_600L, 7_200L);
      }
    }
  }

  @Test
  void noCheckpointIsCompleteUntilANewCopyHasWhatTheSourceHadWhenItBegan() {
    history.add(reading(10, 1, 1), Map.of(FAST, Optional.of(List.of(10L))));
    history.markReachedCheckpoints(
        Map.of(FAST, MirrorTopic.copying("m", "fast", FAST)), (_, _) -> Progress.DECIDED);
    assertThat(history.completeForAll()).isPresent();

    round(reading(15, 1, 1), 10, 14);
    assertThat(history.completeForAll()).isEmpty();
    round(reading(20, 1, 1), 10, 15);
    assertThat(history.completeForAll().map(it -> it.timeMs())).contains(10_000L);
  }

  @Test
  void aHangingTransactionMovesGroupsBackByAboutAMinute() {
    for (long second = 0; second <= 3_600; second += 5) {
      history.add(reading(second, 1, 1), Map.of(SLOW, Optional.of(List.of(second))));
      history.markReachedCheckpoints(
          Map.of(SLOW, MirrorTopic.copying("m", "slow", SLOW)), (_, _) -> Progress.COPIED);
    }

    assertThat(completeSecond(SLOW)).isEqualTo(3_540);
  }

  @Test
  void manyOffsetsStayWithinTheLimitAndTheHeapIsGivenBack() {
    assertThat(reading(0, 100, 1_000).groups()).hasSizeBetween(50, 99);
    for (int second = 0; second <= 50; second += 5) {
      round(reading(second, 100, 1_000), second, second - 30);
      assertThat(heap.usedBytes()).isBetween(1L, 16L << 20);
    }
    assertThat(completeSecond(SLOW)).isPositive();

    history.close();
    assertThat(heap.usedBytes()).isZero();
  }
}
