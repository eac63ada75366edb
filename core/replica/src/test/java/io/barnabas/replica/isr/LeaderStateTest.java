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
    leading.recordFetch(2, new LogBounds(0, 3), 1, 10, 1);
    return leading.proposeRemovingLagging(10, LATE_NANOS, LAG_NANOS, broker -> 1).orElseThrow();
  }

  @Test
  void aFollowerThatJoinsAtTheHighWatermarkHasTheAllowedLagToReachTheEnd() {
    leading.applyRoleUpdate(leader(8, List.of(1)), 0);
    leading.recordFetch(2, new LogBounds(0, 8), 1, 10, LATE_NANOS);
    leading.applyRoleUpdate(leader(9, List.of(1, 2)), LATE_NANOS);
    long inTime = LATE_NANOS + LAG_NANOS;
    assertThat(leading.proposeRemovingLagging(10, inTime, LAG_NANOS, broker -> 1)).isEmpty();
    leading.applyRoleUpdate(leader(10, List.of(1, 2)), inTime);
    assertThat(leading.proposeRemovingLagging(10, inTime + 1, LAG_NANOS, broker -> 1)).isPresent();
  }

  @Test
  void aSilentFollowerIsToldFromASlowOne() {
    leading.recordFetch(2, new LogBounds(0, 3), 1, 10, SECOND_NANOS);
    long now = 5 * SECOND_NANOS;
    assertThat(
            leading
                .proposeRemovingLagging(10, now, SECOND_NANOS, broker -> 1)
                .orElseThrow()
                .removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_SILENT, 2, 4_000, 7));
    leading.applyRoleUpdate(leader(8, List.of(1, 2)), now);
    leading.recordFetch(2, new LogBounds(0, 4), 1, 20, now);
    assertThat(
            leading
                .proposeRemovingLagging(20, now, SECOND_NANOS, broker -> 1)
                .orElseThrow()
                .removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_SLOW, 2, 5_000, 16));
  }

  @Test
  void whoIsPutOutCountsUntilTheImageSaysSo() {
    IsrProposal proposal = shrinking();
    leading.onIsrResponse(proposal, new IsrResponse(Errors.NONE, 5, List.of(1), 8), LATE_NANOS);
    assertThat(leading.replicatedEndOffset(10)).isEqualTo(3);
    assertThat(leading.proposeRemovingLagging(10, 2 * LATE_NANOS, LAG_NANOS, broker -> 1))
        .isEmpty();
    leading.applyRoleUpdate(leader(8, List.of(1)), 2 * LATE_NANOS);
    assertThat(leading.replicatedEndOffset(10)).isEqualTo(10);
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
    three.recordFetch(2, new LogBounds(5, 8), 1, 10, 1);
    three.recordFetch(3, new LogBounds(6, 9), 1, 10, 1);
    three.recordFetch(4, new LogBounds(0, 10), 1, 10, 1);
    assertThat(three.furthestFollower(near, 4)).isEmpty();
    assertThat(three.furthestFollower(near, 5)).hasValue(2);
    assertThat(three.furthestFollower(near, 6)).hasValue(3);
    assertThat(three.furthestFollower(Set.of(2), 8)).hasValue(2);
    assertThat(three.furthestFollower(Set.of(2), 9)).isEmpty();
    assertThat(three.furthestFollower(near, 10)).isEmpty();
    three.recordFetch(3, new LogBounds(-1, 10), 1, 10, 1);
    assertThat(three.furthestFollower(near, 6)).as("3 does not say where it begins").hasValue(2);
  }

  @Test
  void oneThatHasAllAndSaysNothingIsInTimeUntilTheNextAppend() {
    leading.recordFetch(2, new LogBounds(0, 10), 1, 10, 1);
    leading.onAppend(11, LATE_NANOS);
    long inTime = LATE_NANOS + LAG_NANOS;
    assertThat(leading.proposeRemovingLagging(11, inTime, LAG_NANOS, broker -> 1)).isEmpty();
    leading.onAppend(12, inTime);
    leading.recordFetch(2, new LogBounds(0, 10), 1, 12, inTime);
    assertThat(leading.proposeRemovingLagging(12, inTime, LAG_NANOS, broker -> 1)).isEmpty();
    assertThat(leading.proposeRemovingLagging(12, inTime + 1, LAG_NANOS, broker -> 1)).isPresent();
  }

  @Test
  void aDuplicateDoesNotMakeAnIdleFollowerLag() {
    leading.recordFetch(2, new LogBounds(0, 10), 1, 10, 1);
    assertThat(leading.onAppend(10, 2)).isTrue();
    assertThat(leading.onAppend(11, LATE_NANOS)).isFalse();
    assertThat(leading.proposeRemovingLagging(11, LATE_NANOS + 1, LAG_NANOS, broker -> 1))
        .isEmpty();
  }

  @Test
  void afterARefusalItIsProposedAgain() {
    IsrProposal proposal = shrinking();
    leading.onIsrResponse(
        proposal, IsrResponse.refused(Errors.THROTTLING_QUOTA_EXCEEDED), LATE_NANOS);
    long later = LATE_NANOS + 1_000_000_000;
    assertThat(leading.proposeRemovingLagging(10, later, LAG_NANOS, broker -> 1))
        .get()
        .usingRecursiveComparison()
        .ignoringFields("removals.durationMs")
        .isEqualTo(proposal);
  }

  @Test
  void aFollowerJoinsOnlyWithAllRecordsThatWereAcknowledged() {
    leading.applyRoleUpdate(leader(8, List.of(1)), 0);
    LogBounds own = new LogBounds(0, 10);
    leading.recordFetch(2, new LogBounds(0, 9), 1, 9, 0);
    assertThat(leading.proposeAddingIfCaughtUp(2, own, 0, (broker, epoch) -> true, broker -> 1))
        .isEmpty();
    leading.recordFetch(2, new LogBounds(0, 10), 1, 10, 0);
    assertThat(leading.proposeAddingIfCaughtUp(2, own, 0, (broker, epoch) -> true, broker -> 1))
        .isPresent();
  }

  @Test
  void whoPerhapsGotInCountsUntilALaterProposalGetsAResponse() {
    leading.applyRoleUpdate(leader(8, List.of(1)), 0);
    leading.recordFetch(2, new LogBounds(0, 10), 1, 10, 0);
    IsrProposal joining =
        leading
            .proposeAddingIfCaughtUp(
                2, new LogBounds(0, 10), 0, (broker, epoch) -> true, broker -> 1)
            .orElseThrow();
    leading.onIsrResponse(joining, null, 0);
    assertThat(leading.replicatedEndOffset(12)).isEqualTo(10);
    IsrProposal barrier =
        leading.proposeRemovingLagging(12, LATER_NANOS, 2 * LATER_NANOS, broker -> 1).orElseThrow();
    assertThat(barrier.brokers()).containsExactly(1);
    assertThat(leading.replicatedEndOffset(12)).isEqualTo(10);
    leading.onIsrResponse(barrier, new IsrResponse(Errors.NONE, 5, List.of(1), 9), LATER_NANOS);
    assertThat(leading.replicatedEndOffset(12)).isEqualTo(12);
    assertThat(leading.hasUnresolvedProposal()).isFalse();
  }

  private static LeaderState leadingWith(List<Integer> isr) {
    Role.Leader role = new Role.Leader(5, 7, isr, List.of(1, 2, 3, 4), List.of());
    return new LeaderState(new TopicIdPartition(new Uuid(1, 1), 0, "t"), 1, role, 0, 0);
  }

  /** Sends a follower records that it requests again and again. */
  private static void refuses(LeaderState leads, int follower, long offset, long untilNanos) {
    for (long now = 0; now <= untilNanos; now += SECOND_NANOS / 2) {
      leads.recordIfRepeatedFetch(follower, offset, true, now);
      leads.recordFetch(follower, new LogBounds(0, offset), 1, 10, now);
    }
  }

  private static void takes(LeaderState leads, int follower, long offset, long nowNanos) {
    leads.recordIfRepeatedFetch(follower, offset, true, nowNanos);
    leads.recordFetch(follower, new LogBounds(0, offset), 1, 10, nowNanos);
  }

  @Test
  void whoRefusesWhatAnotherHasTakenIsPutOutSoon() {
    LeaderState leads = leadingWith(List.of(1, 2, 3));
    takes(leads, 2, 3, 0);
    refuses(leads, 3, 3, SECOND_NANOS);
    assertThat(leads.shouldKeepOutOfIsr(3, MIN_IN_SYNC, SECOND_NANOS))
        .as("only for a moment")
        .isFalse();
    refuses(leads, 3, 3, 2 * SECOND_NANOS);
    assertThat(leads.shouldKeepOutOfIsr(3, MIN_IN_SYNC, 2 * SECOND_NANOS)).isTrue();
    assertThat(leads.proposeRemovingIfStuck(3, 2 * SECOND_NANOS, broker -> 1))
        .as("2 may refuse it")
        .isEmpty();
    takes(leads, 2, 4, 2 * SECOND_NANOS);
    assertThat(
            leads.proposeRemovingIfStuck(3, 2 * SECOND_NANOS, broker -> 1).orElseThrow().brokers())
        .containsExactly(1, 2);
  }

  @Test
  void whoRefusesStaysWhereOthersAreTooFew() {
    LeaderState leads = leadingWith(List.of(1, 2, 3));
    refuses(leads, 3, 3, 2 * SECOND_NANOS);
    assertThat(leads.shouldKeepOutOfIsr(3, 3, 2 * SECOND_NANOS))
        .as("all three are needed")
        .isFalse();
    refuses(leads, 2, 4, 2 * SECOND_NANOS);
    assertThat(leads.shouldKeepOutOfIsr(3, 1, 2 * SECOND_NANOS))
        .as("only the leader is left")
        .isFalse();
    takes(leads, 2, 5, 3 * SECOND_NANOS);
    assertThat(leads.shouldKeepOutOfIsr(3, 1, 3 * SECOND_NANOS)).isTrue();
  }

  @Test
  void whoRefusedIsNotTakenBackAtOnceWhileOthersAreEnough() {
    LeaderState leads = leadingWith(List.of(1, 2));
    refuses(leads, 3, 3, 2 * SECOND_NANOS);
    takes(leads, 3, 10, 3 * SECOND_NANOS);
    assertThat(leads.shouldKeepOutOfIsr(3, MIN_IN_SYNC, 3 * SECOND_NANOS)).isTrue();
    assertThat(leads.shouldKeepOutOfIsr(3, MIN_IN_SYNC, 11 * SECOND_NANOS)).isTrue();
    assertThat(leads.shouldKeepOutOfIsr(3, MIN_IN_SYNC, 12 * SECOND_NANOS)).isFalse();
    leads.applyRoleUpdate(new Role.Leader(5, 8, List.of(1), List.of(1, 2, 3, 4), List.of()), 0);
    assertThat(leads.shouldKeepOutOfIsr(3, 1, 3 * SECOND_NANOS))
        .as("the leader is alone")
        .isFalse();
  }
}
