package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.DiskOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** A follower's requests to its leader, round by round. */
public class LeaderFetcherTest extends FollowerFixture {
  @Test
  void withoutConsumersTheFollowerAsksForTheHighWatermarkByAShortWait() {
    run(
        leader -> line,
        (replicas, image) -> {
          awaitAllWanted();
          FetchSessionUpdate withRecord = afterResponse(withWatermark(record(7, 0).records(), 0));
          assertThat(withRecord.changed())
              .map(FetchPosition::highWatermark)
              .containsExactly(FetchPosition.HIGH_WATERMARK_NOT_AWAITED);
          assertThat(withRecord.maxWaitMs()).isEqualTo(100);
          assertThat(afterResponse().maxWaitMs())
              .as("while another follower is slow")
              .isEqualTo(100);
          assertThat(afterResponse(withWatermark(NOTHING, 1)).maxWaitMs()).isEqualTo(500);
        });
  }

  private static FetchedPartition withWatermark(ByteBuffer records, long highWatermark) {
    return new FetchedPartition(
        id(7), Errors.NONE, records, highWatermark, 0, Optional.empty(), -1);
  }

  @Test
  void severalFetchersShareALeadersPartitionsEvenly() {
    List<ScriptedLine> lines = new ArrayList<>();
    LeaderConnector connector =
        new LeaderConnector() {
          @Override
          public FetchConnection connectionTo(int leader) {
            lines.add(new ScriptedLine());
            return lines.getLast();
          }

          @Override
          public int connectionsPerLeader() {
            return 4;
          }
        };
    run(
        connector,
        (replicas, image) -> {
          for (int round = 0; round < 3; round++) {
            lines.forEach(each -> each.respond(List.of()));
            world.threads().sleep(SECOND_NANOS);
          }
          assertThat(lines).map(each -> wanted(each).size()).containsExactly(5, 5, 5, 5);
          assertThat(lines).flatMap(LeaderFetcherTest::wanted).doesNotHaveDuplicates();
        });
  }

  @Test
  void aRoundSaysOnlyWhatChanged() {
    run((replicas, image) -> {
      assertThat(afterResponse().changed()).isEmpty();
      FetchSessionUpdate one = afterResponse(record(7, 0));
      assertThat(one.changed()).containsExactly(new FetchPosition(id(7), 0, 1, 0, 0, 1, -1, false));
      assertThat(one.removed()).isEmpty();
      FetchSessionUpdate two = afterResponse(record(7, 1), record(3, 0));
      assertThat(two.changed()).extracting(FetchPosition::id).containsExactly(id(7), id(3));
      assertThat(afterResponse().changed()).isEmpty();
    });
  }

  /** The leader knows no epochs before its log start, so the logs may part anywhere below it. */
  @Test
  void nothingIsKeptThatTheLeaderMayNotHave() {
    run((replicas, image) -> {
      for (int offset = 0; offset < 6; offset++) {
        afterResponse(record(7, offset));
      }
      FetchedPartition parting =
          new FetchedPartition(
              id(7), Errors.NONE, NOTHING, 9, 4, Optional.of(new EpochEnd(0, 4)), -1);
      assertThat(afterResponse(parting).changed())
          .containsExactly(new FetchPosition(id(7), 0, 4, -1, 4, 4, -1, false));
      // The leader's log starts within this batch.
      SimpleRecord record = new SimpleRecord(new byte[1]);
      ByteBuffer batch =
          MemoryRecords.withRecords(3, Compression.NONE, 0, record, record, record).buffer();
      assertThat(
              afterCheckpoint(
                      new FetchedPartition(id(7), Errors.NONE, batch, 6, 4, Optional.empty(), -1))
                  .changed())
          .containsExactly(new FetchPosition(id(7), 0, 6, 0, 4, 6, -1, false));
    });
  }

  /** An older leader's records may end where this one's log begins. No epoch shows them then. */
  @Test
  void aLeaderMayStartWithinABatchThatReplacesWhatTheFollowerHas() {
    run((replicas, image) -> {
      for (int offset = 0; offset < 3; offset++) {
        afterResponse(record(7, offset));
      }
      SimpleRecord record = new SimpleRecord(new byte[1]);
      ByteBuffer batch =
          MemoryRecords.withRecords(1, Compression.NONE, 0, record, record, record, record)
              .buffer();
      FetchedPartition within =
          new FetchedPartition(id(7), Errors.NONE, batch, 5, 3, Optional.empty(), -1);
      assertThat(afterCheckpoint(within).changed())
          .containsExactly(new FetchPosition(id(7), 0, 5, 0, 3, 5, -1, false));
    });
  }

  @Test
  void whoIsTruncatedHearsWithThatWhereTheLogBegins() {
    run((replicas, image) -> {
      for (int offset = 0; offset < 6; offset++) {
        afterResponse(record(7, offset));
      }
      FetchedPartition parting =
          new FetchedPartition(
              id(7), Errors.NONE, NOTHING, 9, 2, Optional.of(new EpochEnd(0, 4)), -1);
      assertThat(afterCheckpoint(parting).changed())
          .containsExactly(new FetchPosition(id(7), 0, 4, 0, 2, 4, -1, false));
    });
  }

  /**
   * The leader has more records of epoch 0 than the follower, which has records of epoch 1 there.
   */
  @Test
  void aLogIsTruncatedWhereItsOwnRecordsOfTheCommonEpochEnd() {
    run((replicas, image) -> {
      for (int offset = 0; offset < 3; offset++) {
        afterResponse(record(7, offset));
      }
      replicas.reconcile(inNextEpoch(image, List.of(7))).join();
      world.threads().sleep(SECOND_NANOS);
      afterResponse(record(7, 3, 1));
      afterResponse(record(7, 4, 1));
      FetchedPartition parting =
          new FetchedPartition(
              id(7), Errors.NONE, NOTHING, 9, 0, Optional.of(new EpochEnd(0, 4)), -1);
      assertThat(afterResponse(parting).changed())
          .containsExactly(new FetchPosition(id(7), 1, 3, 0, 0, 3, -1, false));
    });
  }

  private static FetchedPartition startsAt(long offset) {
    return new FetchedPartition(id(7), Errors.NONE, NOTHING, 3, offset, Optional.empty(), -1);
  }

  /**
   * A leader that knows the follower's start reports the records as deleted, and the follower may
   * lead next.
   */
  @Test
  void theLeaderHearsWhereALogBeginsOnceThatIsOnDisk() {
    run((replicas, image) -> {
      for (int offset = 0; offset < 3; offset++) {
        afterResponse(record(7, offset));
      }
      world
          .disk()
          .refuseAlways(DiskOperation.APPEND, path -> path.toString().contains("log-start-offset"));
      assertThat(afterResponse(startsAt(2)).changed()).isEmpty();
      assertThat(afterCheckpoint().changed()).isEmpty();
      assertThat(replicas.require(new TopicPartition("t", 7)).log().view().logStartOffset())
          .isEqualTo(2);
      world.disk().heal();
      world.threads().sleep(2 * LogDirectoryOptions.defaults().checkpointIntervalMs() * 1_000_000);
      assertThat(afterResponse().changed())
          .containsExactly(new FetchPosition(id(7), 0, 3, 0, 2, 3, -1, false));
    });
  }

  /** Retention raises starts all the time, and must not delay consumers that wait for records. */
  @Test
  void noFetchWaitsUntilItIsWrittenWhereALogBegins() {
    run((replicas, image) -> {
      for (int offset = 0; offset < 3; offset++) {
        afterResponse(record(7, offset));
      }
      world.disk().slowDown(new DelayRange(SECOND_NANOS / 20, SECOND_NANOS / 20));
      long began = world.clock().nanoTime();
      afterResponse(startsAt(2));
      long tookNanos = world.clock().nanoTime() - began;
      world.disk().heal();
      assertThat(tookNanos).isLessThan(SECOND_NANOS / 20);
    });
  }

  @Test
  void whatIsNoLongerFollowedIsNoLongerAskedFor() {
    run((replicas, image) -> {
      ClusterImage next =
          image.apply(
              List.of(
                  new MetadataRecord.PartitionChanged(TOPIC, 4, ledBy(1, 1), Causes.UNRECORDED),
                  new MetadataRecord.PartitionChanged(TOPIC, 5, ledBy(2, 1), Causes.UNRECORDED)));
      int before = line.orders().size();
      replicas.reconcile(next).join();
      // The new epoch interrupts the fetch.
      world.threads().sleep(SECOND_NANOS / 10);
      FetchSessionUpdate order = line.orders().get(before);
      assertThat(order.removed()).containsExactly(id(4));
      assertThat(order.changed())
          .containsExactly(new FetchPosition(id(5), 1, 0, -1, 0, 0, -1, false));
    });
  }

  private static ClusterImage inNextEpoch(ClusterImage image, List<Integer> partitions) {
    return image.apply(
        partitions.stream()
            .<MetadataRecord>map(each ->
                new MetadataRecord.PartitionChanged(TOPIC, each, ledBy(2, 1), Causes.UNRECORDED))
            .toList());
  }

  @Test
  void newcomersBreakIntoAFetchTogether() {
    run((replicas, image) -> {
      world.threads().sleep(SECOND_NANOS);
      int before = line.orders().size();
      List<Integer> all = IntStream.range(0, PARTITIONS).boxed().toList();
      replicas.reconcile(inNextEpoch(image, all)).join();
      world.threads().sleep(SECOND_NANOS / 20);
      assertThat(line.orders()).hasSize(before + 1);
      assertThat(line.orders().getLast().changed())
          .hasSize(PARTITIONS)
          .allMatch(wanted -> wanted.leaderEpoch() == 1);
    });
  }

  @Test
  void oneThatComesJustAfterOthersBreaksInALittleLater() {
    run((replicas, image) -> {
      world.threads().sleep(SECOND_NANOS);
      int before = line.orders().size();
      ClusterImage first = inNextEpoch(image, List.of(3));
      replicas.reconcile(first).join();
      world.threads().sleep(SECOND_NANOS / 20);
      replicas.reconcile(inNextEpoch(first, List.of(4))).join();
      world.threads().sleep(SECOND_NANOS / 20);
      assertThat(line.orders()).as("connections made").hasSize(before + 1);
      world.threads().sleep(SECOND_NANOS / 5);
      assertThat(line.orders()).hasSize(before + 2);
      assertThat(line.orders().getLast().changed())
          .extracting(FetchPosition::id)
          .containsExactly(id(4));
    });
  }
}
