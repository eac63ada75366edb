package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.replica.remote.RemoteLog;
import io.barnabas.replica.remote.RemoteReader;
import io.barnabas.replica.remote.TieredEnd;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where followers go on if the leader no longer has, or cannot compare, their last records. */
class FollowerStartTest extends FollowerFixture {
  private final CompletableFuture<Optional<TieredEnd>> end = new CompletableFuture<>();

  /** A follower may ask only for the end. */
  private final class OnlyEnd implements RemoteLog, RemoteReader {
    @Override
    public RemoteReader reader() {
      return this;
    }

    @Override
    public CompletableFuture<Optional<TieredEnd>> fetchTieredEnd(TopicIdPartition id) {
      return end;
    }

    @Override
    public void requestTieredRange(TopicIdPartition id) {
      throw new AssertionError();
    }

    @Override
    public CompletableFuture<TieredRange> raiseLogStart(
        TopicIdPartition id, int epoch, long offset) {
      throw new AssertionError();
    }

    @Override
    public Optional<LogSlice> read(
        TopicIdPartition id, long offset, int maxBytes, boolean atLeastOne, Runnable arrived) {
      throw new AssertionError();
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTimestamp>> offsetForTimestamp(
        TopicIdPartition id, long fromOffset, long timestampMs) {
      throw new AssertionError();
    }

    @Override
    public CompletableFuture<Optional<OffsetAndTimestamp>> maxTimestamp(
        TopicIdPartition id, long fromOffset) {
      throw new AssertionError();
    }
  }

  /** Turns tiering on, and takes this node out of the ISR of partition 0. */
  private PartitionLog tier(Replicas replicas, ClusterImage image) {
    replicas.useRemoteLog(new OnlyEnd());
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    PartitionImage behind = new PartitionImage(List.of(2, 1), List.of(2), 2, 0, 1);
    replicas
        .reconcile(
            image.apply(
                List.of(
                    new MetadataRecord.ConfigChanged(
                        topic, "remote.storage.enable", Optional.of("true")),
                    new MetadataRecord.PartitionChanged(TOPIC, 0, behind, Causes.UNRECORDED))))
        .join();
    return replicas.require(TOPIC, 0).log();
  }

  private static ByteBuffer snapshotOf(long producerId) {
    ProducerStates states =
        new ProducerStates(
            new HeapBudget(Heaps.of(LogDeclarations.PRODUCERS, 1 << 20), 1 << 20).openAccount(),
            "t-0");
    states.recordBatch(
        MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(new byte[1]))
            .buffer(),
        0,
        0);
    return states.snapshot();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewOrOutrunFollowerStartsAtTheTieredEndWithItsProducers(boolean isOutrun) {
    run((replicas, image) -> {
      PartitionLog log = tier(replicas, image);
      FetchedPartition response =
          isOutrun
              ? new FetchedPartition(
                  id(0), Errors.OFFSET_OUT_OF_RANGE, NOTHING, -1, 50, Optional.empty(), -1)
              : record(0, 0);
      afterCheckpoint(response, record(1, 0));
      assertThat(wanted()).doesNotContain(id(0));
      assertThat(replicas.require(TOPIC, 1).view().logEndOffset()).as("in sync").isOne();
      end.complete(Optional.of(new TieredEnd(80, snapshotOf(5))));
      afterResponse();
      afterResponse(response);
      assertThat(log.view()).isEqualTo(new LogView(80, 80, 80));
      assertThat(log.knowsProducer(5)).isTrue();
      assertThat(replicas.require(TOPIC, 0).highWatermark()).isEqualTo(80);
    });
  }

  @Test
  void aNewFollowerCopiesEverythingWhileTheStoreIsDown() {
    run((replicas, image) -> {
      PartitionLog log = tier(replicas, image);
      end.completeExceptionally(new IOException("down"));
      afterCheckpoint(record(0, 0));
      afterResponse(record(0, 0));
      assertThat(log.view().logEndOffset()).isOne();
    });
  }

  @Test
  void batchesWithoutAnEpochAreComparedWithTheLeaders() {
    run((replicas, _) -> {
      afterResponse(record(0, 0, -1));
      assertThat(afterResponse(record(0, 1, -1)).changed().getFirst().lastFetchedEpoch()).isZero();
      afterResponse(
          new FetchedPartition(
              id(0), Errors.NONE, NOTHING, 1, 0, Optional.of(new EpochEnd(0, 1)), -1));
      assertThat(replicas.require(TOPIC, 0).view().logEndOffset()).isOne();
    });
  }

  /**
   * The follower's only record is acknowledged, and a later leader's log starts right behind it.
   * After an unclean election, that leader had another record there.
   */
  @ParameterizedTest
  @CsvSource({
    "true, 1, false, false",
    "false, 1001, false, false",
    "false, 1, false, true",
    "true, 1, true, true"
  })
  void aFollowerThatEndsAtItsLeadersStartForgetsProducersOfALostHistory(
      boolean isTransactional, int leaderEpoch, boolean isInSync, boolean keepsProducer) {
    run((replicas, image) -> {
      MemoryRecordsBuilder batch =
          MemoryRecords.builder(
              ByteBuffer.allocate(100),
              RecordBatch.CURRENT_MAGIC_VALUE,
              Compression.NONE,
              TimestampType.CREATE_TIME,
              0,
              RecordBatch.NO_TIMESTAMP,
              5,
              (short) 0,
              0,
              isTransactional,
              0);
      batch.append(new SimpleRecord(world.clock().wallTimeMillis(), new byte[1]));
      afterResponse(
          new FetchedPartition(
              id(0), Errors.NONE, batch.build().buffer(), 1, 0, Optional.empty(), -1));
      assertThat(replicas.require(TOPIC, 0).highWatermark()).isOne();
      List<Integer> isr = isInSync ? List.of(2, 1) : List.of(2);
      PartitionImage later = new PartitionImage(List.of(2, 1), isr, 2, leaderEpoch, 1);
      replicas
          .reconcile(
              image.apply(
                  List.of(new MetadataRecord.PartitionChanged(TOPIC, 0, later, Causes.UNRECORDED))))
          .join();
      world.threads().sleep(SECOND_NANOS);

      afterCheckpoint(
          new FetchedPartition(id(0), Errors.NONE, NOTHING, 1, 1, Optional.empty(), -1));
      afterResponse(record(0, 1, leaderEpoch));

      PartitionLog log = replicas.require(TOPIC, 0).log();
      assertThat(log.knowsProducer(5)).isEqualTo(keepsProducer);
      assertThat(log.view()).isEqualTo(new LogView(1, 2, 2));
    });
  }
}
