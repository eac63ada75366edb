package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.replica.isr.FollowerPosition;
import io.barnabas.replica.isr.LogBounds;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.replica.remote.TieredRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** What a leader tells its clients and the controller while followers and roles change. */
class LeadershipTest extends LeaderFixture {
  private static final TopicMode TIERED = new TopicMode(Optional.empty(), OptionalInt.of(0));

  private long count(String counter) {
    return world.counters().count(counter).sum();
  }

  @Test
  void aLaggingFollowerIsProposedOutSoonAfterTheAllowedLag() {
    run(replica -> {
      append(replica);
      sleep(LAG_MS - 50);
      assertThat(proposals).isEmpty();
      sleep(LAG_MS / 2);
      assertThat(proposals).singleElement().matches(it -> it.brokers().equals(List.of(1)));
      accept();
      assertThat(count("isr-shrinks")).isOne();
      assertThat(count("isr-expansions")).isZero();
    });
  }

  @Test
  void onlyAnAcceptedExpansionIsCounted() {
    run(replica -> {
      fetch(replica, 2, 0);
      fetch(replica, 3, 0);
      sleep(1);
      respond(IsrResponse.refused(Errors.INELIGIBLE_REPLICA));
      sleep(100);
      fetch(replica, 3, 0);
      sleep(1);
      accept();
      assertThat(replica.inSyncReplicas()).containsExactly(1, 2, 3);
      assertThat(count("isr-expansions")).isOne();
      assertThat(count("isr-shrinks")).isZero();
    });
  }

  @Test
  void anIdleFollowerHasTheAllowedLagFromTheNextAppend() {
    run(replica -> {
      fetch(replica, 2, 0);
      sleep(3 * LAG_MS);
      append(replica);
      sleep(LAG_MS - 50);
      assertThat(proposals).isEmpty();
      sleep(LAG_MS / 2);
      assertThat(proposals).hasSize(1);
    });
  }

  @Test
  void aPartOfARequestReachesTheDiskAndTheFollowersOnceItIsMadeSafe() {
    run(replica -> {
      sleep(100);
      AtomicInteger wakeUps = new AtomicInteger();
      replica.onLogEnd(wakeUps::incrementAndGet);
      AppendTicket ticket =
          replica.appendWithoutFlush(
              Samples.batch("v"), Acks.LEADER, Optional.empty(), Optional.empty());
      List<Errors> outcome = outcomeOf(ticket);
      ticket.startFlushAndReplication();
      assertThat(wakeUps).hasValue(1);
      sleep(100);
      assertThat(outcome).containsExactly(Errors.NONE);
    });
  }

  @Test
  void producersWithAcksAllAreRefusedWhenTheIsrBecomesTooSmall() {
    run(replica -> {
      List<Errors> waiting = outcomeOf(append(replica));
      AppendTicket late = append(replica);
      change(replica, leader(0, 1, 1));
      assertThat(waiting).containsExactly(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
      assertThat(outcomeOf(late)).containsExactly(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
      List<Errors> withOneAck =
          outcomeOf(replica.append(Samples.batch("v"), Origin.CLIENT, Acks.LEADER));
      sleep(100);
      assertThat(withOneAck).containsExactly(Errors.NONE);
      assertThat(replica.highWatermark()).isZero();
      assertThat(replica.replication().minInsyncReplicas()).isEqualTo(MIN_IN_SYNC);
    });
  }

  @Test
  void aWaitingProducerIsRefusedWhenTheReplicaCloses() {
    run(replica -> {
      List<Errors> waiting = outcomeOf(append(replica));
      change(replica, leader(1, 1, 1, 2));
      replica.close();
      assertThat(waiting).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
      assertThat(replica.replication().unresolvedProposalEpoch()).isOne();
    });
  }

  @Test
  void aWaitingProducerGetsAStorageErrorWhenTheLogFails() {
    run(replica -> {
      List<Errors> waiting = outcomeOf(append(replica));
      // Recovery would close the replica, which may come first and gives another error.
      ((LogDirectory) replica.log().directory()).onCorruption((_, _) -> {});
      var _ = replica.log().markRecordsMissing(0, 1, "lacks a record");
      replica.replication().advanceHighWatermark();
      assertThat(waiting).containsExactly(Errors.KAFKA_STORAGE_ERROR);
    });
  }

  private void commitOneRecord(Replica replica) {
    append(replica);
    fetch(replica, 2, 1);
    sleep(100);
    assertThat(replica.highWatermark()).isOne();
  }

  @Test
  void aDeletionWakesTheFollowersAndWaitsForAProposedOneToo() {
    run(replica -> {
      commitOneRecord(replica);
      fetch(replica, 3, 1);
      AtomicInteger wakeUps = new AtomicInteger();
      replica.onLogEnd(wakeUps::incrementAndGet);
      CompletableFuture<Long> deleted = replica.deleteRecords(1);
      sleep(100);
      assertThat(wakeUps).hasPositiveValue();
      fetch(replica, 2, 1, 1);
      assertThat(deleted).isNotDone();
      fetch(replica, 3, 1, 1);
      assertThat(deleted).isCompletedWithValue(1L);
    });
  }

  @Test
  void aDeletionFailsWhenTheLeadershipEnds() {
    run(replica -> {
      commitOneRecord(replica);
      CompletableFuture<Long> deleted = replica.deleteRecords(1);
      sleep(100);
      change(replica, follower(1));
      assertThat(deleted).isCompletedExceptionally();
      List<Errors> late = new ArrayList<>();
      replica.replication().whenDeletedEverywhere(1, late::add);
      assertThat(late).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    });
  }

  @Test
  void aFollowerRefusesTheRecordsOfItsPreviousLeader() {
    run(replica -> {
      change(replica, follower(1));
      change(replica, follower(2));
      assertThatThrownBy(() ->
              replica.log().append(Samples.batch("v"), AppendContext.unflushed(1, Origin.FOLLOWER)))
          .isInstanceOf(NotLeaderOrFollowerException.class);
    });
  }

  @Test
  void aFetchOfAnEarlierEpochDoesNotAdvanceTheHighWatermark() {
    run(replica -> {
      append(replica);
      sleep(100);
      change(replica, leader(1, 1, 1, 2));
      FollowerFetch follower = new FollowerFetch(2, 2, true);
      assertThat(replica.replication().onFollowerFetch(follower, new LogBounds(0, 1), 0, true))
          .isFalse();
      assertThat(replica.highWatermark()).isZero();
    });
  }

  /** The leader then checks whether the records that it sent are corrupt. */
  @Test
  void aFollowerThatRepeatsItsFetchIsNoticed() {
    run(replica -> {
      append(replica);
      FollowerFetch follower = new FollowerFetch(2, 2, true);
      assertThat(replica.replication().onFollowerFetch(follower, new LogBounds(0, 0), 0, true))
          .isFalse();
      assertThat(replica.replication().onFollowerFetch(follower, new LogBounds(0, 0), 0, true))
          .isTrue();
      assertThat(replica.replication().onFollowerFetch(follower, new LogBounds(0, 1), 0, true))
          .isFalse();
    });
  }

  @Test
  void onlyALeaderReportsFollowersAndSendsConsumersToThem() {
    run(replica -> {
      commitOneRecord(replica);
      for (boolean mayWait : List.of(true, false)) {
        assertThat(replica.replication().followers(mayWait))
            .extracting(FollowerPosition::log)
            .containsExactly(new LogBounds(0, 1), new LogBounds(-1, -1));
      }
      assertThat(replica.preferredReadReplica(Set.of(2), 1)).hasValue(2);
      change(replica, follower(1));
      assertThat(replica.replication().followers(true)).isEmpty();
      assertThat(replica.preferredReadReplica(Set.of(2), 1)).isEmpty();
    });
  }

  /** The previous leader may have returned this offset, so "not found" would be a step back. */
  @Test
  void aNewLeaderFindsNoOffsetByTimeUntilItsHighWatermarkHasSettled() {
    run(replica -> {
      append(replica);
      sleep(100);
      change(replica, leader(1, 1, 1, 2));
      assertThatThrownBy(() -> replica.listOffset(0, ReadLimit.HIGH_WATERMARK, OptionalInt.empty()))
          .isInstanceOf(OffsetNotAvailableException.class);
      fetch(replica, 2, 1);
      assertThat(replica.listOffset(0, ReadLimit.HIGH_WATERMARK, OptionalInt.empty()).offset())
          .isZero();
    });
  }

  @Test
  void aLeaderBeginsItsEpochInTheLogUnlessItMirrors() {
    run(replica -> {
      append(replica);
      change(replica, leader(1, 1, 1, 2));
      assertThat(replica.log().latestEpoch().value()).isOne();
      TopicMode mirrored =
          new TopicMode(Optional.of(MirrorTopic.Phase.COPYING), OptionalInt.empty());
      replica.changeRole(leader(2, 2, 1, 2), MIN_IN_SYNC, mirrored);
      assertThat(replica.log().latestEpoch().value()).isZero();
      assertThat(replica.replication().hasHighWatermarkReachedEpochStart()).isFalse();
    });
  }

  @Test
  void aTieredLeaderBeginsWithItsRangeAndCountsItAsReplicated() {
    run(replica -> {
      append(replica);
      append(replica);
      sleep(100);
      change(replica, follower(1));
      replica.changeRole(leader(2, 2, 1, 2), MIN_IN_SYNC, TIERED);
      assertThat(replica.isLeader()).isFalse();
      TieredRange range = new TieredRange(0, 1, 0);
      assertThatThrownBy(() -> replica.replication().applyTieredRange(1, range))
          .isInstanceOf(NotLeaderOrFollowerException.class);
      replica.replication().applyTieredRange(2, range);
      assertThat(replica.isLeader()).isTrue();
      assertThat(replica.highWatermark()).isOne();
      replica.changeRole(leader(2, 3, 1, 2, 3), MIN_IN_SYNC, TIERED);
      assertThat(replica.replication().tiered().range()).isEqualTo(range);
      replica.replication().markTieredRangeUnconfirmed();
      assertThat(replica.replication().tiered().hasRangeOfCurrentEpoch()).isFalse();
    });
  }

  @Test
  void aLeaderWithoutFollowersInTheIsrAcknowledgesByItselfIfThatIsEnough() {
    run(replica -> {
      List<Errors> waiting = outcomeOf(append(replica));
      sleep(100);
      replica.changeRole(leader(0, 1, 1), 1, TopicMode.ORDINARY);
      assertThat(waiting).containsExactly(Errors.NONE);
    });
  }

  /** Waiting fetches would otherwise miss records or an error until their time limit. */
  @Test
  void waitingReadersAreWokenByAnythingThatChangesTheirResult() {
    run(replica -> {
      change(replica, follower(1));
      AtomicInteger wakeUps = new AtomicInteger();
      replica.onHighWatermark(wakeUps::incrementAndGet);
      change(replica, new Role.Follower(2, 1, 2, true));
      assertThat(wakeUps).hasValue(0);
      change(replica, new Role.Follower(2, 1, 3, false));
      assertThat(wakeUps).hasValue(1);
      replica.replication().wakeListeners();
      assertThat(wakeUps).hasValue(2);
      replica.changeRole(leader(2, 4, 1, 2), MIN_IN_SYNC, TIERED);
      replica.replication().applyTieredRange(2, TieredRange.NONE);
      wakeUps.set(0);
      replica.replication().applyTieredRange(2, TieredRange.NONE);
      assertThat(wakeUps).hasValue(1);
    });
  }

  @Test
  void aTieredLeaderThatIsAloneInSyncServesAllItsRecordsAtOnce() {
    run(replica -> {
      append(replica);
      sleep(100);
      change(replica, follower(1));
      replica.changeRole(leader(2, 2, 1), 1, TIERED);
      replica.replication().applyTieredRange(2, TieredRange.NONE);
      assertThat(replica.highWatermark()).isOne();
    });
  }
}
