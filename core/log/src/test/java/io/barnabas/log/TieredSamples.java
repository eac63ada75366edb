package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The settings, records and checks that the tests of tiered logs share. */
final class TieredSamples {
  static final LogConfig CONFIG =
      Samples.config(
          "segment.bytes", "300", "remote.storage.enable", "true", "local.retention.bytes", "0");

  private TieredSamples() {}

  /** Four batches fill a segment. Only the first is of producer 5. */
  static void fill(PartitionLog log) throws IOException {
    log.append(Samples.idempotent(5, 0, 0, 1), CLIENT);
    Samples.fill(log, 10);
  }

  static void beginTransaction(PartitionLog log) throws IOException {
    Samples.appendVerified(
        log,
        MemoryRecords.withTransactionalRecords(
                Compression.NONE, 9, (short) 0, 0, new SimpleRecord(1_000, new byte[1]))
            .buffer());
  }

  static long startAfterRetention(PartitionLog log, OptionalLong tieredEnd) throws IOException {
    log.retentionLimits().watchTieredEnd(() -> tieredEnd);
    Samples.directory(log).runRetentionCheck();
    return log.view().logStartOffset();
  }

  static void assertKnowsTheFirstBatch(PartitionLog log) throws IOException {
    assertThat(log.append(Samples.idempotent(5, 0, 0, 1), CLIENT).duplicate()).isTrue();
  }

  /** Leaves the files as a crash does that comes before the rolled segments are sealed. */
  static void fillWithoutSnapshots(PartitionLog log) throws IOException {
    fill(log);
    log.sealRolledSegments();
    SegmentFiles.deleteSnapshotsBelow(RestartedLog.world(log).disk(), Samples.FOLDER, 100);
  }

  static Path snapshotFile(long offset) {
    return Samples.FOLDER.resolve(Segment.name(offset, ".snapshot"));
  }
}
