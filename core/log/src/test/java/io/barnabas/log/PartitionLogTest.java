package io.barnabas.log;

import static io.barnabas.log.Samples.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.FileRegion;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionLogTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "topic");
  private static final AppendContext CLIENT = new AppendContext(3, Origin.CLIENT);

  @TempDir Path directory;

  private LogDirectory open() throws IOException {
    return LogDirectory.open(RealWorld.create(), directory, LogDirectoryOptions.defaults());
  }

  @Test
  void flushedRecordsAreThereAfterReopening() throws IOException {
    LogConfig config = LogConfig.of(Map.of("segment.bytes", "300"));
    try (LogDirectory logs = open()) {
      PartitionLog log = logs.openOrCreate(ID, config);
      for (int i = 0; i < 20; i++) {
        assertThat(
                log.append(batch(Compression.gzip().build(), 1_000, "v" + i), CLIENT).firstOffset())
            .isEqualTo(i);
      }
      CompletableFuture<Void> flushed = new CompletableFuture<>();
      log.whenFlushed(20, () -> flushed.complete(null));
      flushed.join();
      assertThat(log.acknowledgedEnd()).isEqualTo(20);
      assertThat(log.segmentCount()).isGreaterThan(3);
    }
    try (LogDirectory logs = open()) {
      assertThat(logs.wasCleanlyClosed()).isTrue();
      assertThat(logs.storedPartitions()).hasSize(1);
      PartitionLog log = logs.openOrCreate(ID, config);
      assertThat(log.view()).isEqualTo(new LogView(0, 20, 20));
      assertThat(log.endOffsetForEpoch(3)).isEqualTo(new EpochEnd(3, 20));
      try (LogSlice slice = log.read(7, 20, 1, true)) {
        FileRegion region = slice.regions().getFirst();
        ByteBuffer read = ByteBuffer.allocate(region.length());
        region.file().read(read, region.position());
        assertThat(MemoryRecords.readableRecords(read.flip()).records())
            .singleElement()
            .satisfies(r -> assertThat(r.offset()).isEqualTo(7));
      }
      log.truncateTo(5, 100);
      assertThat(log.append(batch("new"), CLIENT).firstOffset()).isEqualTo(5);
    }
  }

  @Test
  void corruptBatchIsRefused() throws IOException {
    try (LogDirectory logs = open()) {
      PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of()));
      ByteBuffer bad = batch("value");
      bad.put(bad.limit() - 2, (byte) 0);
      assertThatThrownBy(() -> log.append(bad, CLIENT)).isInstanceOf(CorruptRecordException.class);
      assertThat(log.view().logEndOffset()).isZero();
    }
  }

  /** The leader's copy of a compacted log does not tell that epoch 3 began before the gap's end. */
  @Test
  void followerTakesTheEmptyBatchOfAGapWithAnOlderEpoch() throws IOException {
    try (LogDirectory logs = open()) {
      PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of()));
      log.append(batch("of epoch 3"), CLIENT);
      AppendContext follower = new AppendContext(4, Origin.FOLLOWER);
      ByteBuffer records = batch("older").putLong(0, 8).putInt(BatchFormat.LEADER_EPOCH, 2);
      assertThatThrownBy(() -> log.append(records, follower))
          .isInstanceOf(CorruptRecordException.class);
      log.append(BatchFormat.emptyBatch(8, 2, -1), follower);
    }
    try (LogDirectory logs = open()) {
      PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of()));
      assertThat(log.endOffsetForEpoch(3)).isEqualTo(new EpochEnd(3, 9));
    }
  }

  @Test
  void batchThatDoesNotFitIntoASegmentIsRefused() throws IOException {
    try (LogDirectory logs = open()) {
      PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of("segment.bytes", "300")));
      ByteBuffer fits = batch("x".repeat(200));
      assertThat(fits.remaining()).isLessThan(300);
      log.append(fits, CLIENT);
      assertThatThrownBy(() -> log.append(batch("x".repeat(300)), CLIENT))
          .isInstanceOf(RecordBatchTooLargeException.class);
      assertThat(log.view().logEndOffset()).isEqualTo(1);
    }
  }
}
