package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogView;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.manager.Replicas;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a follower does when its leader's offsets are exactly at the bounds of its own log. */
class FollowerBoundsTest extends FollowerFixture {
  private Replica withTwoRecords(Replicas replicas) {
    afterResponse(record(0, 0));
    afterResponse(record(0, 1));
    return replicas.require(TOPIC, 0);
  }

  private static FetchedPartition good(
      ByteBuffer records, long highWatermark, long logStartOffset) {
    return new FetchedPartition(
        id(0), Errors.NONE, records, highWatermark, logStartOffset, Optional.empty(), -1);
  }

  private static FetchedPartition outOfRange(long logStartOffset) {
    return new FetchedPartition(
        id(0), Errors.OFFSET_OUT_OF_RANGE, NOTHING, -1, logStartOffset, Optional.empty(), -1);
  }

  private static FetchedPartition divergingAt(long offset) {
    return new FetchedPartition(
        id(0), Errors.NONE, NOTHING, 0, 0, Optional.of(new EpochEnd(0, offset)), -1);
  }

  @Test
  void theHighWatermarkStaysWithinTheLogWhileTheFollowerLags() {
    run((replicas, _) -> {
      Replica replica = withTwoRecords(replicas);
      afterResponse(good(NOTHING, 9, 0));
      assertThat(replica.highWatermark()).isEqualTo(2);
    });
  }

  @Test
  void theLogRestartsWhereTheLeadersBeginsBehindItsEnd() {
    run((replicas, _) -> {
      Replica replica = withTwoRecords(replicas);
      afterResponse(outOfRange(3));
      assertThat(replica.view()).isEqualTo(new LogView(3, 3, 3));
      assertThat(replica.highWatermark()).isEqualTo(3);
    });
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, 2})
  void anOffsetOutOfRangeRemovesNoRecordsThatReachTheLeadersStart(long leadersStart) {
    run((replicas, _) -> {
      Replica replica = withTwoRecords(replicas);
      afterResponse(outOfRange(leadersStart));
      assertThat(replica.view()).isEqualTo(new LogView(0, 2, 2));
      assertThat(replica.replication().fetchError()).isPresent();
    });
  }

  @Test
  void anEmptyLogRestartsAtALowerStartToo() {
    run((replicas, _) -> {
      afterCheckpoint(outOfRange(5));
      afterResponse(outOfRange(0));
      assertThat(replicas.require(TOPIC, 0).view()).isEqualTo(new LogView(0, 0, 0));
    });
  }

  @Test
  void aDivergenceThatRemovesNothingIsAnErrorUntilAFetchSucceeds() {
    run((replicas, _) -> {
      Replica replica = withTwoRecords(replicas);
      afterCheckpoint(divergingAt(2));
      assertThat(replica.replication().fetchError().orElseThrow()).contains("nothing can be");
      afterResponse(divergingAt(1));
      assertThat(replica.view().logEndOffset()).isOne();
      assertThat(replica.replication().fetchError()).isEmpty();
    });
  }

  @Test
  void theLogStartFollowsTheLeadersUpToTheLogEnd() {
    run((replicas, _) -> {
      Replica replica = withTwoRecords(replicas);
      afterCheckpoint(good(NOTHING, 2, 2));
      assertThat(replica.view()).isEqualTo(new LogView(2, 2, 2));
    });
  }

  @Test
  void aBatchIsTakenIfOnlyItsLastRecordIsAboveTheLeadersStart() {
    run((replicas, _) -> {
      afterCheckpoint(outOfRange(5));
      SimpleRecord record = new SimpleRecord(new byte[1]);
      afterCheckpoint(
          good(MemoryRecords.withRecords(4, Compression.NONE, 0, record, record).buffer(), 6, 5));
      assertThat(replicas.require(TOPIC, 0).view()).isEqualTo(new LogView(5, 6, 6));
    });
  }

  @Test
  void anIncompleteLastBatchIsLeftForTheNextFetch() {
    run((replicas, _) -> {
      ByteBuffer second = record(0, 1).records();
      ByteBuffer response = ByteBuffer.allocate(200).position(3).put(record(0, 0).records());
      response.put(second.limit(second.limit() - 1)).flip().position(3);
      afterResponse(good(response, 2, 0));
      assertThat(replicas.require(TOPIC, 0).view().logEndOffset()).isOne();
    });
  }

  @Test
  void theLagIsWhatTheLogLacksBelowTheLeadersHighWatermark() {
    run((replicas, _) -> {
      withTwoRecords(replicas);
      afterResponse(good(NOTHING, 9, 0));
      assertThat(replicas.fetcherStats().maxLagRecords()).isEqualTo(7);
      afterResponse(good(NOTHING, 0, 0));
      assertThat(replicas.fetcherStats().maxLagRecords()).isZero();
    });
  }

  /** Without it, the follower would keep its tombstones and markers for ever. */
  @Test
  void theFollowerLearnsHowFarTheOtherReplicasAreCompacted() {
    run((replicas, _) -> {
      Replica replica = withTwoRecords(replicas);
      afterResponse(new FetchedPartition(id(0), Errors.NONE, NOTHING, 2, 0, Optional.empty(), 1));
      assertThat(replica.compactedEnds().compactedEndOfOtherReplicas(1)).isOne();
    });
  }

  @Test
  void theErrorOfAnEarlierLeaderEpochIsForgotten() {
    run((replicas, image) -> {
      Replica replica = withTwoRecords(replicas);
      afterResponse(outOfRange(0));
      MetadataRecord elected =
          new MetadataRecord.PartitionChanged(TOPIC, 0, ledBy(2, 1), Causes.UNRECORDED);
      replicas.reconcile(image.apply(List.of(elected))).join();
      world.threads().sleep(SECOND_NANOS);
      assertThat(replica.replication().fetchError()).isEmpty();
    });
  }

  @Test
  void thePauseAfterAFailedFetchDoubles() {
    run((replicas, _) -> {
      FollowedPartition followed = new FollowedPartition(withTwoRecords(replicas), 0, 0);
      followed.applyResponse(outOfRange(0), 0);
      long firstPauseNanos = followed.notBeforeNanos();
      followed.applyResponse(outOfRange(0), 0);
      assertThat(followed.notBeforeNanos()).isPositive().isEqualTo(2 * firstPauseNanos);
      assertThat(followed.failure()).contains("The leader does not have");
      assertThat(followed.raiseLogStartToLeaders()).isFalse();
    });
  }
}
