package io.barnabas.groups.reports;

import static io.barnabas.groups.reports.SampledPartition.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.reports.SampledPartition.Observation;
import io.barnabas.groups.reports.SampledPartition.Owners;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition that is sampled every ten seconds. Its owner has joined at second 1. */
class SampledPartitionTest {
  private static final Owners OWNERS = new Owners(1_000, OptionalLong.of(300_000));

  private static long steady(long second) {
    return 10 * second;
  }

  /**
   * The backlog at each sample that saw one.
   *
   * @param lastCommit the second of the last commit before each second; 0 for none
   * @param read the offset that a commit has at each second
   */
  private static List<Backlog> backlogs(
      int seconds, LongUnaryOperator end, LongUnaryOperator lastCommit, LongUnaryOperator read) {
    List<Backlog> all = new ArrayList<>();
    SampledPartition track = null;
    for (long second = 5; second <= seconds; second += 10) {
      long commit = lastCommit.applyAsLong(second);
      Observation seen =
          new Observation(
              second * 1_000,
              commit == 0 ? NONE : read.applyAsLong(commit),
              commit == 0 ? NONE : commit * 1_000,
              end.applyAsLong(second),
              end.applyAsLong(second));
      track = track == null ? SampledPartition.first(seen, OWNERS) : track.next(seen, OWNERS);
      track.backlog(OWNERS).ifPresent(all::add);
    }
    return all;
  }

  private static LongUnaryOperator every(int seconds) {
    return second -> (second - 1) / seconds * seconds;
  }

  @Test
  void aBacklogKnowsItsRatesAndSinceWhenItsOffsetStands() {
    assertThat(
            backlogs(
                25, SampledPartitionTest::steady, second -> second < 20 ? 2 : 20, commit -> commit))
        .map(it -> List.of(it.sinceMs(), it.producedPerSecond(), it.consumedPerSecond()).toString())
        .containsExactly("[5000, 0.0, 0.0]", "[5000, 10.0, 0.0]", "[25000, 10.0, 0.9]");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 30, 60, 300})
  void aConsumerThatKeepsUpIsNeverLateHoweverRarelyItCommits(int interval) {
    List<Backlog> all =
        backlogs(
            1_800, SampledPartitionTest::steady, every(interval), SampledPartitionTest::steady);
    assertThat(all).noneMatch(it -> it.trails() || it.is(Course.OVERDUE));
    assertThat(all.subList(interval / 10 + 1, all.size())).allMatch(it -> it.is(Course.EXPECTED));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 30, 60, 300})
  void aSlowConsumerTrails(int interval) {
    assertThat(
            backlogs(
                    3 * interval + 40,
                    SampledPartitionTest::steady,
                    every(interval),
                    commit -> commit)
                .getLast())
        .matches(Backlog::trails);
  }

  @Test
  void aConsumerThatStopsIsOverdueAfterTwiceItsInterval() {
    LongUnaryOperator untilSecond240 = second -> Math.min(240, every(60).applyAsLong(second));
    assertThat(
            backlogs(
                    355, SampledPartitionTest::steady, untilSecond240, SampledPartitionTest::steady)
                .getLast()
                .course())
        .contains(Course.EXPECTED);
    assertThat(
            backlogs(
                    365, SampledPartitionTest::steady, untilSecond240, SampledPartitionTest::steady)
                .getLast()
                .course())
        .contains(Course.OVERDUE);
  }

  @Test
  void aMarkerAtTheEndIsNeverOverdue() {
    LongUnaryOperator last = second -> Math.min(100, every(5).applyAsLong(second));
    assertThat(backlogs(1_800, second -> Math.min(100, second) + 1, last, commit -> commit))
        .noneMatch(it -> it.is(Course.OVERDUE));
  }

  @Test
  void aMemberWithoutCommitsIsProvenByOutlastingItsPollInterval() {
    assertThat(backlogs(295, SampledPartitionTest::steady, _ -> 0, SampledPartitionTest::steady))
        .allMatch(it -> it.is(Course.UNPROVEN));
    assertThat(
            backlogs(305, SampledPartitionTest::steady, _ -> 0, SampledPartitionTest::steady)
                .getLast()
                .course())
        .contains(Course.POLLING);
  }

  @Test
  void newOwnersAreNotHeldToTheHabitsOfTheOldOnes() {
    SampledPartition.CommitIntervals quick =
        new SampledPartition.CommitIntervals(50_000, 10_000, 10_000);
    assertThat(quick.of(OWNERS)).isEqualTo(quick);
    assertThat(quick.of(new Owners(60_000, OptionalLong.of(300_000))).movedAt(360_000))
        .isEqualTo(new SampledPartition.CommitIntervals(360_000, 300_000, 0));
  }
}
