package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a follower copies a log anew because it may lack a marker, and when it goes on. */
class MissedMarkerCheckTest {
  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final long PRODUCER = 5;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final List<Damaged> setAside = new ArrayList<>();

  private void run(Consumer<Replica> body) {
    PartitionImage partition =
        new PartitionImage(List.of(2, 1), List.of(2), PartitionImage.NO_LEADER, 0, 0);
    ClusterImage image =
        ClusterImage.empty("c")
            .apply(
                List.of(
                    new MetadataRecord.TopicCreated("t", TOPIC),
                    new MetadataRecord.PartitionAdded(TOPIC, 0, partition)));
    RunEnd end =
        world.run(() -> {
          try (LogDirectory directory =
                  LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
              Replicas replicas =
                  new Replicas(
                      world,
                      LogDirectories.of(directory),
                      1,
                      _ -> Map.of("delete.retention.ms", "60000"),
                      ReplicaLinks.none())) {
            replicas.reconcile(image).join();
            body.accept(replicas.require(new TopicPartition("t", 0)));
            setAside.addAll(directory.setAsideFolders());
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static ByteBuffer plain(long offset) {
    return MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(new byte[1]))
        .buffer();
  }

  private static ByteBuffer ofTransaction(long offset) {
    return MemoryRecords.withTransactionalRecords(
            offset,
            Compression.NONE,
            PRODUCER,
            (short) 0,
            (int) offset,
            0,
            new SimpleRecord(new byte[1]))
        .buffer();
  }

  private static ByteBuffer emptiedMarker(long offset) {
    ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
    DefaultRecordBatch.writeEmptyHeader(
        batch,
        (byte) 2,
        PRODUCER,
        (short) 0,
        -1,
        offset,
        offset,
        0,
        TimestampType.CREATE_TIME,
        0,
        true,
        true);
    return batch.flip();
  }

  /** Each response comes to a new follower, as after a change of the leader. */
  private static long endAfter(Replica replica, ByteBuffer batches, long highWatermark) {
    FollowedPartition follower = new FollowedPartition(replica, 0, 0);
    follower.applyResponse(
        new FetchedPartition(
            replica.id(), Errors.NONE, batches, highWatermark, 0, Optional.empty(), -1),
        0);
    assertThat(follower.failure()).isEmpty();
    return replica.view().logEndOffset();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itBeginsAgainIfCompactionMayHaveTakenAMarkerThatItLacks(boolean isEmptied) {
    run(replica -> {
      assertThat(endAfter(replica, ofTransaction(0), 1)).isOne();
      assertThat(endAfter(replica, isEmptied ? emptiedMarker(1) : plain(2), 9)).isZero();
      assertThat(replica.log().producers()).isEmpty();
    });
  }

  @Test
  void beginningAgainIsNoLossOfRecords() {
    run(replica -> {
      assertThat(endAfter(replica, ofTransaction(0), 1)).isOne();
      replica.log().watchHighWatermark(() -> 1);
      assertThat(endAfter(replica, plain(2), 9)).isZero();
    });
    assertThat(setAside).map(Damaged::isUnacceptedLoss).containsExactly(false);
  }

  @Test
  void aCopyOfACompactedLogBeginsAgainOnlyAfterALongPauseAndOnlyOnce() {
    run(replica -> {
      assertThat(endAfter(replica, ofTransaction(3), 20)).isEqualTo(4);
      assertThat(endAfter(replica, ofTransaction(6), 20)).isEqualTo(7);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(61));
      assertThat(endAfter(replica, ofTransaction(9), 20)).isZero();
      assertThat(endAfter(replica, ofTransaction(3), 20)).isEqualTo(4);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(61));
      assertThat(endAfter(replica, ofTransaction(6), 20)).isEqualTo(7);
    });
  }

  @Test
  void aLogThatCouldNotBeEmptiedIsEmptiedAtTheNextResponse() {
    run(replica -> {
      assertThat(endAfter(replica, ofTransaction(0), 1)).isOne();
      replica.log().beginToFollow(1);
      FetchedPartition gap =
          new FetchedPartition(replica.id(), Errors.NONE, plain(2), 9, 0, Optional.empty(), -1);
      FollowedPartition deposed = new FollowedPartition(replica, 0, 0);
      deposed.applyResponse(gap, 0);
      assertThat(deposed.lastFetchSucceeded()).isFalse();
      new FollowedPartition(replica, 1, 0).applyResponse(gap, 0);
      assertThat(replica.view().logEndOffset()).isZero();
    });
  }

  @ParameterizedTest
  @CsvSource({"0, 1, true", "1, 1, false", "0, 0, false"})
  void itBeginsAgainIfItsLeaderStartsJustBehindARecordThatMayDiffer(
      long highWatermark, int nextEpoch, boolean beginsAgain) {
    run(replica -> {
      ByteBuffer idempotent =
          MemoryRecords.withIdempotentRecords(
                  0, Compression.NONE, PRODUCER, (short) 0, 0, 0, new SimpleRecord(new byte[1]))
              .buffer();
      assertThat(endAfter(replica, idempotent, 0)).isOne();
      replica.log().flush();
      assertThat(endAfter(replica, ByteBuffer.allocate(0), highWatermark)).isOne();
      ByteBuffer next = plain(1).putInt(BatchFormat.LEADER_EPOCH, nextEpoch);
      replica.log().beginToFollow(1);
      new FollowedPartition(replica, 1, 0)
          .applyResponse(
              new FetchedPartition(replica.id(), Errors.NONE, next, 2, 1, Optional.empty(), -1), 0);
      assertThat(replica.log().knowsProducer(PRODUCER)).isEqualTo(!beginsAgain);
      assertThat(replica.view().logEndOffset()).isEqualTo(beginsAgain ? 1 : 2);
    });
  }

  @Test
  void itGoesOnIfTheMarkerComesBeforeTheFirstGap() {
    run(replica -> {
      assertThat(endAfter(replica, ofTransaction(0), 1)).isOne();
      EndTransactionMarker abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
      ByteBuffer batches =
          ByteBuffer.allocate(1_000)
              .put(
                  MemoryRecords.withEndTransactionMarker(1, 0, 0, PRODUCER, (short) 0, abort)
                      .buffer())
              .put(plain(5));
      assertThat(endAfter(replica, batches.flip(), 9)).isEqualTo(6);
    });
  }

  @Test
  void itGoesOnWithoutAGapOrAnOpenTransactionAndWhileItIsInSync() {
    run(replica -> {
      assertThat(endAfter(replica, plain(0), 1)).isOne();
      assertThat(endAfter(replica, ofTransaction(3), 4)).as("none is open").isEqualTo(4);
      assertThat(endAfter(replica, ofTransaction(4), 5)).as("no gap").isEqualTo(5);
      assertThat(endAfter(replica, ofTransaction(7), 5)).as("in sync").isEqualTo(8);
    });
  }
}
