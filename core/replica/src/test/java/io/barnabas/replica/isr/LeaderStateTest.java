package io.barnabas.replica.isr;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The effect of the responses to a leader's proposals. */
public class LeaderStateTest {
  private static final long LAG_NANOS = 1_000;
  private static final long LATE_NANOS = 1_000_000;

  /** After the pause that follows a failed proposal. */
  private static final long LATER_NANOS = 1_000_000_000;

  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int MIN_IN_SYNC = 2;

  private final LeaderState leading =
      new LeaderState(
          new TopicIdPartition(new Uuid(1, 1), 0, "t"), 1, leader(7, List.of(1, 2)), 0, 0);

  private static Role.Leader leader(int partitionEpoch, List<Integer> isr) {
    return new Role.Leader(5, partitionEpoch, isr, List.of(1, 2), List.of());
  }

  private IsrProposal shrinking() {
    leading.fetched(2, new LogBounds(0, 3), 1, 10, 1);
    return leading.shrinking(10, LATE_NANOS, LAG_NANOS, broker -> 1).orElseThrow();
  }

  @Test
  void aFollowerThatJoinsAtTheHighWatermarkHasTheAllowedLagToReachTheEnd() {
    leading.changed(leader(8, List.of(1)), 0);
    leading.fetched(2, new LogBounds(0, 8), 1, 10, LATE_NANOS);
    leading.changed(leader(9, List.of(1, 2)), LATE_NANOS);
    long inTime = LATE_NANOS + LAG_NANOS;
    assertThat(leading.shrinking(10, inTime, LAG_NANOS, broker -> 1)).isEmpty();
    leading.changed(leader(10, List.of(1, 2)), inTime);
    assertThat(leading.shrinking(10, inTime + 1, LAG_NANOS, broker -> 1)).isPresent();
  }

  @Test
  void aSilentFollowerIsToldFromASlowOne() {
    leading.fetched(2, new LogBounds(0, 3), 1, 10, SECOND_NANOS);
    long now = 5 * SECOND_NANOS;
    assertThat(leading.shrinking(10, now, SECOND_NANOS, broker -> 1).orElseThrow().removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_SILENT, 2, 4_000, 7));
    leading.changed(leader(8, List.of(1, 2)), now);
    leading.fetched(2, new LogBounds(0, 4), 1, 20, now);
    assertThat(leading.shrinking(20, now, SECOND_NANOS, broker -> 1).orElseThrow().removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_SLOW, 2, 5_000, 16));
  }

  @Test
  void whoIsPutOutCountsUntilTheImageSaysSo() {
    IsrProposal proposal = shrinking();
    leading.responded(proposal, new IsrResponse(Errors.NONE, 5, List.of(1), 8), LATE_NANOS);
    assertThat(leading.replicatedEnd(10)).isEqualTo(3);
    assertThat(leading.shrinking(10, 2 * LATE_NANOS, LAG_NANOS, broker -> 1)).isEmpty();
    leading.changed(leader(8, List.of(1)), 2 * LATE_NANOS);
    assertThat(leading.replicatedEnd(10)).isEqualTo(10);
  }

  @Test
  void readersAreSentToFollowersInSyncThatHaveWhatTheyWant() {
    LeaderState three =
        new LeaderState(
            new TopicIdPartition(new Uuid(1, 1), 0, "t"),
            1,
            new Role.Leader(5, 7, List.of(1, 2, 3), List.of(1, 2, 3, 4), List.of()),
            0,
            0);
    Set<Integer> near = Set.of(2, 3, 4, 9);
    assertThat(three.furthestFollower(near, 0)).isEmpty();
    three.fetched(2, new LogBounds(5, 8), 1, 10, 1);
    three.fetched(3, new LogBounds(6, 9), 1, 10, 1);
    three.fetched(4, new LogBounds(0, 10), 1, 10, 1);
    assertThat(three.furthestFollower(near, 4)).isEmpty();
    assertThat(three.furthestFollower(near, 5)).hasValue(2);
    assertThat(three.furthestFollower(near, 6)).hasValue(3);
    assertThat(three.furthestFollower(Set.of(2), 8)).hasValue(2);
    assertThat(three.furthestFollower(Set.of(2), 9)).isEmpty();
    assertThat(three.furthestFollower(near, 10)).isEmpty();
    three.fetched(3, new LogBounds(-1, 10), 1, 10, 1);
    assertThat(three.furthestFollower(near, 6)).as("3 does not say where it begins").hasValue(2);
  }

  @Test
  void oneThatHasAllAndSaysNothingIsInTimeUntilTheNextAppend() {
    leading.fetched(2, new LogBounds(0, 10), 1, 10, 1);
    leading.appended(11, LATE_NANOS);
    long inTime = LATE_NANOS + LAG_NANOS;
    assertThat(leading.shrinking(11, inTime, LAG_NANOS, broker -> 1)).isEmpty();
    leading.appended(12, inTime);
    leading.fetched(2, new LogBounds(0, 10), 1, 12, inTime);
    assertThat(leading.shrinking(12, inTime, LAG_NANOS, broker -> 1)).isEmpty();
    assertThat(leading.shrinking(12, inTime + 1, LAG_NANOS, broker -> 1)).isPresent();
  }

  @Test
  void aDuplicateDoesNotMakeAnIdleFollowerLag() {
    leading.fetched(2, new LogBounds(0, 10), 1, 10, 1);
    assertThat(leading.appended(10, 2)).isTrue();
    assertThat(leading.appended(11, LATE_NANOS)).isFalse();
    assertThat(leading.shrinking(11, LATE_NANOS + 1, LAG_NANOS, broker -> 1)).isEmpty();
  }

  @Test
  void afterARefusalItIsProposedAgain() {
    IsrProposal proposal = shrinking();
    leading.responded(proposal, IsrResponse.refused(Errors.THROTTLING_QUOTA_EXCEEDED), LATE_NANOS);
    long later = LATE_NANOS + 1_000_000_000;
    assertThat(leading.shrinking(10, later, LAG_NANOS, broker -> 1))
        .get()
        .usingRecursiveComparison()
        .ignoringFields("removals.durationMs")
        .isEqualTo(proposal);
  }

  @Test
  void aFollowerJoinsOnlyWithAllRecordsThatWereAcknowledged() {
    leading.changed(leader(8, List.of(1)), 0);
    LogBounds own = new LogBounds(0, 10);
    leading.fetched(2, new LogBounds(0, 9), 1, 9, 0);
    assertThat(leading.expansion(2, own, 0, (broker, epoch) -> true, broker -> 1)).isEmpty();
    leading.fetched(2, new LogBounds(0, 10), 1, 10, 0);
    assertThat(leading.expansion(2, own, 0, (broker, epoch) -> true, broker -> 1)).isPresent();
  }

  @Test
  void whoPerhapsGotInCountsUntilALaterProposalGetsAResponse() {
    leading.changed(leader(8, List.of(1)), 0);
    leading.fetched(2, new LogBounds(0, 10), 1, 10, 0);
    IsrProposal joining =
        leading
            .expansion(2, new LogBounds(0, 10), 0, (broker, epoch) -> true, broker -> 1)
            .orElseThrow();
    leading.responded(joining, null, 0);
    assertThat(leading.replicatedEnd(12)).isEqualTo(10);
    IsrProposal barrier =
        leading.shrinking(12, LATER_NANOS, 2 * LATER_NANOS, broker -> 1).orElseThrow();
    assertThat(barrier.brokers()).containsExactly(1);
    assertThat(leading.replicatedEnd(12)).isEqualTo(10);
    leading.responded(barrier, new IsrResponse(Errors.NONE, 5, List.of(1), 9), LATER_NANOS);
    assertThat(leading.replicatedEnd(12)).isEqualTo(12);
    assertThat(leading.isInDoubt()).isFalse();
  }

  private static LeaderState leadingWith(List<Integer> isr) {
    Role.Leader role = new Role.Leader(5, 7, isr, List.of(1, 2, 3, 4), List.of());
    return new LeaderState(new TopicIdPartition(new Uuid(1, 1), 0, "t"), 1, role, 0, 0);
  }

  /** Sends a follower records that it requests again and again. */
  private static void refuses(LeaderState leads, int follower, long offset, long untilNanos) {
    for (long now = 0; now <= untilNanos; now += SECOND_NANOS / 2) {
      leads.asksAgain(follower, offset, true, now);
      leads.fetched(follower, new LogBounds(0, offset), 1, 10, now);
    }
  }

  private static void takes(LeaderState leads, int follower, long offset, long nowNanos) {
    leads.asksAgain(follower, offset, true, nowNanos);
    leads.fetched(follower, new LogBounds(0, offset), 1, 10, nowNanos);
  }

  @Test
  void whoRefusesWhatAnotherHasTakenIsPutOutSoon() {
    LeaderState leads = leadingWith(List.of(1, 2, 3));
    takes(leads, 2, 3, 0);
    refuses(leads, 3, 3, SECOND_NANOS);
    assertThat(leads.canSpare(3, MIN_IN_SYNC, SECOND_NANOS)).as("only for a moment").isFalse();
    refuses(leads, 3, 3, 2 * SECOND_NANOS);
    assertThat(leads.canSpare(3, MIN_IN_SYNC, 2 * SECOND_NANOS)).isTrue();
    assertThat(leads.reduction(3, 2 * SECOND_NANOS, broker -> 1)).as("2 may refuse it").isEmpty();
    takes(leads, 2, 4, 2 * SECOND_NANOS);
    assertThat(leads.reduction(3, 2 * SECOND_NANOS, broker -> 1).orElseThrow().brokers())
        .containsExactly(1, 2);
  }

  @Test
  void whoRefusesStaysWhereOthersAreTooFew() {
    LeaderState leads = leadingWith(List.of(1, 2, 3));
    refuses(leads, 3, 3, 2 * SECOND_NANOS);
    assertThat(leads.canSpare(3, 3, 2 * SECOND_NANOS)).as("all three are needed").isFalse();
    refuses(leads, 2, 4, 2 * SECOND_NANOS);
    assertThat(leads.canSpare(3, 1, 2 * SECOND_NANOS)).as("only the leader is left").isFalse();
    takes(leads, 2, 5, 3 * SECOND_NANOS);
    assertThat(leads.canSpare(3, 1, 3 * SECOND_NANOS)).isTrue();
  }

  @Test
  void whoRefusedIsNotTakenBackAtOnceWhileOthersAreEnough() {
    LeaderState leads = leadingWith(List.of(1, 2));
    refuses(leads, 3, 3, 2 * SECOND_NANOS);
    takes(leads, 3, 10, 3 * SECOND_NANOS);
    assertThat(leads.canSpare(3, MIN_IN_SYNC, 3 * SECOND_NANOS)).isTrue();
    assertThat(leads.canSpare(3, MIN_IN_SYNC, 11 * SECOND_NANOS)).isTrue();
    assertThat(leads.canSpare(3, MIN_IN_SYNC, 12 * SECOND_NANOS)).isFalse();
    leads.changed(new Role.Leader(5, 8, List.of(1), List.of(1, 2, 3, 4), List.of()), 0);
    assertThat(leads.canSpare(3, 1, 3 * SECOND_NANOS)).as("the leader is alone").isFalse();
  }
}
