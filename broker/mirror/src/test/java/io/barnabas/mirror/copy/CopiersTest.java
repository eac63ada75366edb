package io.barnabas.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogView;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.reports.mirror.MirrorPartition.Gap;
import io.barnabas.reports.mirror.MirrorPartition.Stop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.LegacyRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader makes of a source's responses. All time is virtual. */
class CopiersTest {
  private static final int ALL = Integer.MAX_VALUE;
  private static final long PRODUCER = 5;

  /** Three records. */
  private static MemoryRecords batch(long offset, int epoch) {
    SimpleRecord record = new SimpleRecord(1_000, Utils.utf8("at " + offset));
    return MemoryRecords.withRecords(offset, Compression.NONE, epoch, record, record, record);
  }

  private static MemoryRecords sized(long offset, int bytes, long timestampMs) {
    return MemoryRecords.withRecords(
        offset, Compression.NONE, 0, new SimpleRecord(timestampMs, new byte[bytes]));
  }

  private static MemoryRecords transactional(long offset, long timestampMs) {
    return MemoryRecords.withTransactionalRecords(
        offset,
        Compression.NONE,
        PRODUCER,
        (short) 0,
        0,
        0,
        new SimpleRecord(timestampMs, new byte[1]));
  }

  private static MemoryRecords commit(long offset) {
    return MemoryRecords.withEndTransactionMarker(
        offset,
        1_000,
        0,
        PRODUCER,
        (short) 0,
        new EndTransactionMarker(ControlRecordType.COMMIT, 0));
  }

  @Test
  void aTruncationAtTheSourceStopsTheCopyEvenIfTheLogHasGrownAgain() {
    CopyingNode.run((node, source) -> {
      source.add(batch(0, 0), batch(3, 0));
      node.passSeconds(1);
      MemoryRecords before = source.read(0, ALL);
      node.restartAround(() -> {
        source.leadIn(1);
        source.add(batch(3, 1), batch(6, 1));
      });
      node.passSeconds(2);
      assertThat(node.progress().stop()).contains(new Stop("TRUNCATED", 6, 3));
      assertThat(node.log()).isEqualTo(before);
    });
  }

  @Test
  void aDeposedLeaderWithAShorterLogStopsNothing() {
    CopyingNode.run((node, source) -> {
      source.leadIn(1);
      source.add(batch(0, 0), batch(3, 1));
      node.passSeconds(1);
      node.restartAround(() -> {
        source.leadIn(0);
        source.remove(3, 6);
      });
      node.passSeconds(2);
      assertThat(node.progress().error().orElseThrow()).contains("outdated");
      source.leadIn(1);
      source.add(batch(3, 1), batch(6, 1));
      node.passSeconds(2);
      assertThat(node.log()).isEqualTo(source.read(0, ALL));
      assertThat(node.progress().error()).isEmpty();
    });
  }

  @Test
  void theLogStartFollowsTheSourcesAndPassesTheEndOnceTheGapIsStored() {
    CopyingNode.run((node, source) -> {
      source.add(batch(99, 0), batch(102, 0));
      source.startAt(100);
      node.passSeconds(2);
      assertThat(node.replica(0).view()).isEqualTo(new LogView(100, 105, 105));
      node.restartAround(() -> source.startAt(103));
      node.passSeconds(2);
      assertThat(node.replica(0).view()).isEqualTo(new LogView(103, 105, 105));
      source.add(batch(105, 0), batch(108, 0));
      source.startAt(108);
      node.passSeconds(2);
      assertThat(node.progress().gap()).contains(new Gap(105, 108));
      assertThat(node.end()).isEqualTo(105);
      source.startAt(109);
      node.storeGap();
      node.passSeconds(2);
      assertThat(node.replica(0).view()).isEqualTo(new LogView(109, 111, 111));
      assertThat(node.progress().gap()).isEmpty();
    });
  }

  @Test
  void aGapStopsTheCopyUntilTheClusterCanStoreIt() {
    CopyingNode.run((node, source) -> {
      node.setLevel(ReleaseLevels.MIRROR_MEMORY - 1);
      source.add(batch(0, 0));
      node.passSeconds(2);
      source.add(batch(3, 0), batch(6, 0));
      source.startAt(6);
      node.passSeconds(2);
      assertThat(node.progress().stop()).contains(new Stop("DELETED_BEFORE_COPIED", 3, 6));
    });
  }

  @Test
  void afterASkipNothingIsAppendedUntilTheInSyncFollowersHaveSkippedToo() {
    CopyingNode.run(
        List.of(List.of(1, 2)),
        (node, source) -> {
          source.add(batch(0, 0));
          node.passSeconds(1);
          source.add(batch(3, 0), batch(6, 0));
          source.startAt(6);
          node.passSeconds(1);
          node.storeGap();
          node.passSeconds(3);
          assertThat(node.replica(0).view().logStartOffset()).isEqualTo(6);
          assertThat(node.end()).isEqualTo(6);
        });
  }

  @Test
  void anEmptyLogKeepsItsOffset() {
    CopyingNode.run((node, source) -> {
      source.startAt(40);
      node.passSeconds(2);
      assertThat(node.replica(0).highWatermark()).isEqualTo(40);
      assertThat(node.progress().lagMs()).isZero();
    });
  }

  @Test
  void gapsAndEmptyBatchesOfCompactionSurvive() {
    CopyingNode.run((node, source) -> {
      long far = 1_000_000;
      ByteBuffer empty = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
      DefaultRecordBatch.writeEmptyHeader(
          empty,
          RecordBatch.MAGIC_VALUE_V2,
          PRODUCER,
          (short) 0,
          0,
          far,
          far + 9,
          0,
          TimestampType.CREATE_TIME,
          1_000,
          false,
          false);
      source.add(batch(4, 0), batch(20, 0), MemoryRecords.readableRecords(empty.flip()));
      node.passSeconds(2);
      assertThat(node.end()).isEqualTo(far + 10);
      node.restartAround(() -> source.add(batch(far + 10, 0)));
      node.passSeconds(2);
      assertThat(node.log()).isEqualTo(source.read(0, ALL));
    });
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
  void aGapStopsTheCopyOnlyIfItMayHideAMarker(boolean isOld, boolean isCompacted, boolean stops) {
    CopyingNode.run((node, source) -> {
      source.add(transactional(0, isOld ? 1_000 : node.nowMs()));
      node.passSeconds(1);
      node.restartAround(() -> {
        source.remove(0, isCompacted ? 1 : 0);
        source.add(transactional(5, 1_000), commit(6));
      });
      node.passSeconds(2);
      assertThat(node.progress().stop())
          .isEqualTo(Optional.of(new Stop("MARKER_MISSED", 1, 0)).filter(_ -> stops));
      assertThat(node.replica(0).lastStableOffset()).isEqualTo(stops ? 0 : 7);
    });
  }

  @ParameterizedTest
  @CsvSource({"true, 5, true", "true, 1, false", "false, 5, false"})
  void aNewLeaderKnowsFromItsRecordsThatItMayHaveMissedTombstones(
      boolean isOld, long nextOffset, boolean isReported) {
    CopyingNode.run((node, source) -> {
      source.add(sized(0, 1, isOld ? 1_000 : node.nowMs()));
      node.passSeconds(1);
      node.restartAround(() -> source.add(sized(nextOffset, 1, node.nowMs())));
      node.passSeconds(2);
      assertThat(node.end()).isEqualTo(nextOffset + 1);
      assertThat(node.progress().mayLackTombstones()).isEqualTo(isReported);
    });
  }

  @Test
  void aFirstCopyOfOldCompactedRecordsMissesNoTombstone() {
    CopyingNode.run((node, source) -> {
      node.define(1_000, false);
      source.add(sized(0, 2_000, 1_000), sized(5, 2_000, 1_000), sized(9, 2_000, 1_000));
      node.passSeconds(20);
      assertThat(node.end()).isEqualTo(10);
      assertThat(node.progress().mayLackTombstones()).isFalse();
    });
  }

  @Test
  void onlyCompactedBatchesMayHaveLostATombstone() {
    assertThat(SourceBatches.lackRecords(batch(3, 0), 3)).isFalse();
    assertThat(SourceBatches.lackRecords(batch(3, 0), 2)).isTrue();
    assertThat(SourceBatches.lackRecords(legacy(2, "none", TimestampType.CREATE_TIME, 3), 3))
        .isTrue();
  }

  @Test
  void oldFormatsAreConvertedAtTheSameOffsets() {
    CopyingNode.run((node, source) -> {
      for (String codec : List.of("none", "gzip", "snappy", "lz4")) {
        source.add(legacy(0, codec, TimestampType.NO_TIMESTAMP_TYPE, source.end()));
        source.add(legacy(1, codec, TimestampType.CREATE_TIME, source.end()));
        source.add(legacy(1, codec, TimestampType.LOG_APPEND_TIME, source.end()));
      }
      source.add(batch(source.end(), 0));
      node.passSeconds(2);
      assertThat(described(node.log())).hasSize(27).isEqualTo(described(source.read(0, ALL)));
      assertThat(node.log().hasMatchingMagic(RecordBatch.MAGIC_VALUE_V2)).isTrue();
    });
  }

  /** A record, a gap and a tombstone. */
  private static MemoryRecords legacy(int magic, String codec, TimestampType type, long offset) {
    try (var builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(512),
            (byte) magic,
            Compression.of(codec).build(),
            type,
            offset,
            9_000)) {
      builder.appendWithOffset(offset, 2_000, Utils.utf8("a"), Utils.utf8(codec));
      builder.appendWithOffset(offset + 3, 1_000, Utils.utf8("b"), null);
      return builder.build();
    }
  }

  private static List<List<Object>> described(MemoryRecords records) {
    List<List<Object>> all = new ArrayList<>();
    for (RecordBatch batch : records.batches()) {
      batch.forEach(each ->
          all.add(
              List.of(
                  each.offset(),
                  new SimpleRecord(each),
                  batch.compressionType(),
                  batch.timestampType() == TimestampType.LOG_APPEND_TIME)));
    }
    return all;
  }

  @Test
  void anOldBatchThatStatesAHugeRecordStopsTheCopy() throws IOException {
    ByteBufferOutputStream packed = new ByteBufferOutputStream(64);
    try (var out = Compression.gzip().build().wrapForOutput(packed, RecordBatch.MAGIC_VALUE_V1)) {
      out.write(ByteBuffer.allocate(Records.LOG_OVERHEAD).putLong(0).putInt(2_000_000_000).array());
    }
    ByteBuffer wrapper =
        LegacyRecord.create(
                RecordBatch.MAGIC_VALUE_V1,
                1,
                null,
                Utils.toArray(packed.buffer().flip()),
                CompressionType.GZIP,
                TimestampType.CREATE_TIME)
            .buffer();
    CopyingNode.run((node, source) -> {
      source.add(
          MemoryRecords.readableRecords(
              ByteBuffer.allocate(200).putLong(0).putInt(wrapper.remaining()).put(wrapper).flip()));
      node.passSeconds(2);
      assertThat(node.progress().stop()).contains(new Stop("INVALID_BATCH", 0, -1));
      assertThat(node.progress().error().orElseThrow()).contains("offset 0", "larger heap");
    });
  }

  @Test
  void aCorruptBatchStopsTheCopy() {
    CopyingNode.run((node, source) -> {
      source.add(MemoryRecords.readableRecords(batch(0, 0).buffer().put(70, (byte) -1)));
      node.passSeconds(2);
      assertThat(node.progress().stop()).contains(new Stop("INVALID_BATCH", 0, -1));
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic", "cluster"})
  void nothingIsCopiedFromAnother(String what) {
    CopyingNode.run((node, source) -> {
      node.passSeconds(1);
      if (what.equals("topic")) {
        source.recreate();
      } else {
        node.change(MirrorChange.of("m", MirrorStatus.NEW.ofCluster("other")));
      }
      node.passSeconds(1);
      source.add(batch(0, 0));
      node.passSeconds(2);
      assertThat(node.end()).isZero();
      assertThat(node.progress().error().orElseThrow()).containsIgnoringCase("another " + what);
    });
  }

  @Test
  void itFetchesAsAConsumerWithinTheRateLimitAndShowsItsLag() {
    CopyingNode.run((node, source) -> {
      node.define(10_000, false);
      for (int i = 0; i < 300; i++) {
        source.add(sized(i, 930, node.nowMs() - 3_600_000));
      }
      node.passSeconds(10);
      assertThat(node.progress().copiedBytes()).isBetween(80_000L, 120_000L);
      assertThat(node.progress().sourceEndOffset()).isEqualTo(300);
      assertThat(node.progress().lagMs() / 1_000).isEqualTo(3_610);
      node.define(0, false);
      node.passSeconds(2);
      assertThat(node.log()).isEqualTo(source.read(0, ALL));
      assertThat(node.progress().lagMs()).isZero();
      assertThat(source.fetches())
          .allMatch(each -> each.replicaId() == -1 && each.isolationLevel() == 0);
      node.cutOff();
      node.passSeconds(60);
      assertThat(node.progress().lagMs() / 1_000).isEqualTo(60);
      assertThat(node.progress().error()).isPresent();
    });
  }

  @Test
  void itSendsNothingWhileTheSourceThrottlesIt() {
    CopyingNode.run((node, source) -> {
      source.add(batch(0, 0));
      source.throttleNextFetch(5_000);
      node.passSeconds(5);
      assertThat(source.fetches()).hasSize(1);
      node.passSeconds(1);
      assertThat(node.end()).isEqualTo(3);
    });
  }

  @Test
  void aPausedMirrorStillKnowsItsLag() {
    CopyingNode.run((node, source) -> {
      node.passSeconds(1);
      node.define(0, true);
      node.passSeconds(1);
      source.add(batch(0, 0));
      node.passSeconds(6);
      assertThat(node.end()).isZero();
      assertThat(node.progress().sourceEndOffset()).isEqualTo(3);
      node.define(0, false);
      node.passSeconds(2);
      assertThat(node.end()).isEqualTo(3);
    });
  }

  @Test
  void aPartitionWaitsForItsFollowerAndTheOthersGoOn() {
    CopyingNode.run(
        List.of(List.of(1, 2), List.of(1)),
        (node, source) -> {
          for (int i = 0; i < 16; i++) {
            source.add(sized(i, 1 << 20, 1_000));
          }
          node.passSeconds(8);
          assertThat(node.end()).isEqualTo(8);
          assertThat(node.replica(1).highWatermark()).isEqualTo(16);
        });
  }

  @Test
  void idlePartitionsCostNoBytesInAFetch() {
    CopyingNode.run(
        Collections.nCopies(100, List.of(1)),
        (node, source) -> {
          source.add(batch(0, 0));
          node.passSeconds(5);
          assertThat(node.replica(99).highWatermark()).isEqualTo(3);
          assertThat(source.fetches()).filteredOn(each -> !each.topics().isEmpty()).hasSize(2);
        });
  }
}
