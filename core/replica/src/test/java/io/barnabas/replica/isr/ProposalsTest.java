package io.barnabas.replica.isr;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Cause;
import io.barnabas.replica.link.IsrProposals.IsrMember;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The exact offsets and times at which a leader proposes an ISR. Node 1 leads from offset 10 on,
 * with node 2 in the ISR and node 3 outside it.
 */
class ProposalsTest {
  private static final long EPOCH_START = 10;
  private static final long REGISTERED_EPOCH = 99;
  private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final LeaderState leading =
      new LeaderState(
          new TopicIdPartition(new Uuid(1, 1), 0, "t"), 1, role(7, 1, 2, 3), EPOCH_START, at(0));

  private static Role.Leader role(int partitionEpoch, Integer... replicas) {
    return new Role.Leader(5, partitionEpoch, List.of(1, 2), List.of(replicas), List.of());
  }

  /** The clock does not begin at zero, so that a sum cannot pass for a difference. */
  private static long at(long ms) {
    return TimeUnit.MILLISECONDS.toNanos(1_000_000 + ms);
  }

  private Optional<IsrProposal> expansion(int replica, LogBounds own, long ms) {
    return leading.proposeAddingIfCaughtUp(
        replica, own, at(ms), (_, _) -> true, _ -> REGISTERED_EPOCH);
  }

  private Optional<IsrProposal> shrinking(long logEnd, long ms) {
    return leading.proposeRemovingLagging(logEnd, at(ms), LAG_NANOS, _ -> REGISTERED_EPOCH);
  }

  private void fetched(int replica, long offset, long logEnd, long ms) {
    leading.recordFetch(replica, new LogBounds(0, offset), 0, logEnd, at(ms));
  }

  private IsrProposal proposeThird(long ms) {
    fetched(2, 12, 12, ms);
    fetched(3, 10, 12, ms);
    return expansion(3, new LogBounds(0, 10), ms).orElseThrow();
  }

  /** The previous leader may have committed all records below the epoch's start. */
  @Test
  void aFollowerDoesNotJoinAtANewLeadersOldHighWatermark() {
    fetched(3, EPOCH_START - 1, 12, 0);
    assertThat(expansion(3, new LogBounds(0, 5), 0)).isEmpty();
    fetched(3, EPOCH_START, 12, 0);
    assertThat(expansion(3, new LogBounds(0, 5), 0)).isPresent();
  }

  @Test
  void aFollowerJoinsOnceItHasDeletedWhatTheLeaderHas() {
    leading.recordFetch(3, new LogBounds(3, 10), 0, 10, at(0));
    assertThat(expansion(3, new LogBounds(4, 10), 0)).isEmpty();
    assertThat(expansion(3, new LogBounds(3, 10), 0)).isPresent();
  }

  /** With the registered epoch, a broker that has restarted since its fetch would be admitted. */
  @Test
  void aProposalNamesTheBrokerEpochsOfTheFetches() {
    assertThat(proposeThird(0).isr())
        .containsExactly(
            new IsrMember(1, REGISTERED_EPOCH), new IsrMember(2, 0), new IsrMember(3, 0));
  }

  @Test
  void aProposedReplicaCountsWhileThePartitionEpochStays() {
    IsrProposal proposal = proposeThird(0);
    leading.applyRoleUpdate(role(7, 1, 2, 3), at(0));
    assertThat(leading.replicatedEndOffset(12)).isEqualTo(10);
    leading.onIsrResponse(proposal, new IsrResponse(Errors.NONE, 5, List.of(1, 2), 7), at(0));
    assertThat(leading.hasUnresolvedProposal()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"INELIGIBLE_REPLICA, 12", "INVALID_UPDATE_VERSION, 10"})
  void aRefusedReplicaCountsOnlyIfThePartitionMayHaveChanged(Errors error, long replicatedEnd) {
    leading.onIsrResponse(proposeThird(0), IsrResponse.refused(error), at(0));
    assertThat(leading.replicatedEndOffset(12)).isEqualTo(replicatedEnd);
  }

  @Test
  void thePauseAfterARefusalDoubles() {
    long ms = 0;
    for (long pauseMs : List.of(50L, 100L, 200L)) {
      leading.onIsrResponse(
          proposeThird(ms), IsrResponse.refused(Errors.INELIGIBLE_REPLICA), at(ms));
      ms += pauseMs;
      assertThat(expansion(3, new LogBounds(0, 10), ms - 1)).isEmpty();
    }
  }

  @Test
  void aReassignmentAddsAndRemovesFollowers() {
    assertThat(leading.recordFetch(4, new LogBounds(0, 10), 0, 10, at(0))).isFalse();
    leading.applyRoleUpdate(role(8, 1, 2, 4), at(0));
    assertThat(leading.recordFetch(4, new LogBounds(0, 10), 0, 10, at(0))).isTrue();
    assertThat(leading.recordFetch(3, new LogBounds(0, 10), 0, 10, at(0))).isFalse();
  }

  @Test
  void aFollowerThatAlwaysReachesThePreviousLogEndStaysInSync() {
    for (long second = 0; second <= 10; second++) {
      fetched(2, 10 + second, 11 + second, 1_000 * second);
    }
    assertThat(shrinking(21, 13_000)).isEmpty();
    assertThat(shrinking(21, 13_001)).isPresent();
  }

  @Test
  void aFollowerIsCaughtUpWhenItFetchesAtTheLogEnd() {
    fetched(2, 10, 10, 3_000);
    assertThat(shrinking(11, 7_000)).isEmpty();
  }

  @Test
  void thePositionAndTheCauseSayHowLongAFollowerHasLagged() {
    fetched(2, 3, 10, 3_000);
    assertThat(leading.positions(at(5_000)).getFirst())
        .isEqualTo(
            new FollowerPosition(
                2, new LogBounds(0, 3), false, at(5_000) - at(3_000), at(5_000) - at(0), false));
    assertThat(shrinking(10, 5_000).orElseThrow().removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_SLOW, 2, 5_000, 7));
    leading.applyRoleUpdate(role(8, 1, 2, 3), at(5_000));
    assertThat(shrinking(10, 5_001).orElseThrow().removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_SILENT, 2, 2_001, 7));
  }

  @Test
  void aFollowerStaysStuckThroughEmptyResponsesUntilItAdvances() {
    for (long ms = 0; ms <= 5_000; ms += 1_000) {
      leading.recordIfRepeatedFetch(2, 3, ms == 0, at(ms));
      fetched(2, 3, 10, ms);
    }
    assertThat(shrinking(10, 5_000).orElseThrow().removals())
        .containsExactly(Cause.of(Cause.Type.FOLLOWER_STUCK, 2, 4_000, 7));
    leading.recordIfRepeatedFetch(2, 4, false, at(5_000));
    assertThat(leading.positions(at(5_000)).getFirst().isStuck()).isFalse();
  }
}
