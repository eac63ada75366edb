package io.barnabas.log;

import static io.barnabas.log.Compacted.batch;
import static io.barnabas.log.Compacted.compact;
import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;

/**
 * A follower has the records of a transaction, and gets their abort marker after its leader has
 * given the marker a delete horizon.
 */
class LateFollowerTest {
  private static final long PRODUCER = 5;
  private static final long RETENTION_MS = 60_000;

  /** Three batches go into a segment. */
  private static final LogConfig CONFIG =
      config("cleanup.policy", "compact", "segment.bytes", "240");

  private interface Step {
    void run(World world, PartitionLog log) throws Exception;
  }

  private static RunEnd run(SimulatedDisk disk, Step step) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    return world.run(() -> {
      try (LogDirectory logs = Compacted.open(world)) {
        step.run(world, Compacted.log(logs, ID, CONFIG));
      }
    });
  }

  @Test
  void recordsThatAreCommittedBehindTheEmptiedMarkerAreRead() {
    RunEnd end =
        run(
            new SimulatedDisk(1L << 30),
            (world, log) -> {
              emptyTheMarker(world, log);
              long committed = commit(log);
              assertThat(committed(log)).contains(committed).doesNotContain(1L);
            });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Earlier releases could keep the entry of an emptied marker, and wrote no checkpoint. */
  @Test
  void aRestartRemovesTheEntryOfAnEmptiedMarker() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    long[] committed = new long[1];
    run(
        disk,
        (world, log) -> {
          emptyTheMarker(world, log);
          committed[0] = commit(log);
        });
    Path index = FOLDER.resolve(Segment.name(3, ".txnindex"));
    assertThat(disk.exists(Samples.log(3))).isTrue();
    ByteBuffer entry = ByteBuffer.allocate(34).putShort((short) 0).putLong(PRODUCER);
    AtomicFiles.replace(disk, index, entry.putLong(1).putLong(3).putLong(4).flip());
    disk.delete(FOLDER.resolve("transaction-index-checkpoint"));
    List<Corruption> found = new ArrayList<>();
    new Inspection(disk, found::add).inspectFolder(FOLDER);
    assertThat(run(disk, (world, log) -> assertThat(committed(log)).contains(committed[0])))
        .isEqualTo(RunEnd.FINISHED);
    assertThat(found).extracting(Corruption::file).containsExactly(index);
    assertThat(disk.exists(index)).isFalse();
  }

  @Test
  void abortedRecordsStayHiddenAfterAPowerLossAtAnyOperationOfThePass() {
    int operation = 0;
    while (crashesAt(operation)) {
      operation++;
    }
    assertThat(operation).as("crash points tried").isGreaterThan(20);
  }

  private static boolean crashesAt(int operation) {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    RunEnd first =
        run(
            disk,
            (world, log) -> {
              write(log, "a");
              Samples.appendVerified(log, transactional(0, "x"));
              copyMarker(world, log);
              write(log, "b", "c", "d", "e");
              disk.crashAtOperation(disk.operations() + operation, CrashMode.LOSE_UNFLUSHED);
              compact(world, log);
            });
    if (first == RunEnd.FINISHED) {
      return false;
    }
    RunEnd second =
        run(
            disk,
            (world, log) ->
                assertThat(committed(log))
                    .as("operation " + operation)
                    .containsExactly(0L, 3L, 4L, 5L, 6L));
    assertThat(second).isEqualTo(RunEnd.FINISHED);
    return true;
  }

  /** Leaves the aborted record's offset 1 without a batch, and an empty marker at offset 3. */
  private static void emptyTheMarker(World world, PartitionLog log) throws Exception {
    write(log, "a");
    Samples.appendVerified(log, transactional(0, "x"));
    write(log, "b");
    copyMarker(world, log);
    write(log, "c");
    assertThat(compact(world, log)).isTrue();
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(2 * RETENTION_MS));
    write(log, "d", "e");
    assertThat(compact(world, log)).isTrue();
    assertThat(Compacted.batches(log))
        .filteredOn(RecordBatch::isControlBatch)
        .extracting(RecordBatch::countOrNull)
        .containsExactly(0);
  }

  /** Commits a record, and returns its offset. */
  private static long commit(PartitionLog log) throws IOException {
    long offset = Samples.appendVerified(log, transactional(1, "y")).firstOffset();
    EndTransactionMarker commit = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
    log.append(
        MemoryRecords.withEndTransactionMarker(PRODUCER, (short) 2, commit).buffer(),
        Compacted.COORDINATOR);
    flushed(log);
    return offset;
  }

  private static ByteBuffer transactional(int epoch, String key) {
    return MemoryRecords.withTransactionalRecords(
            Compression.NONE, PRODUCER, (short) epoch, 0, keyed(1_000, key, "v"))
        .buffer();
  }

  /** Appends an abort marker as a leader has it after two passes. */
  private static void copyMarker(World world, PartitionLog log) throws IOException {
    try (MemoryRecordsBuilder marker =
        new MemoryRecordsBuilder(
            new ByteBufferOutputStream(128),
            RecordBatch.CURRENT_MAGIC_VALUE,
            Compression.NONE,
            TimestampType.CREATE_TIME,
            log.view().logEndOffset(),
            RecordBatch.NO_TIMESTAMP,
            PRODUCER,
            (short) 1,
            RecordBatch.NO_SEQUENCE,
            true,
            true,
            0,
            128,
            world.clock().wallTimeMillis() + RETENTION_MS)) {
      marker.appendEndTxnMarker(1_000, new EndTransactionMarker(ControlRecordType.ABORT, 0));
      log.append(marker.build().buffer(), new AppendContext(0, Origin.FOLLOWER));
    }
  }

  private static void write(PartitionLog log, String... keys) throws IOException {
    for (String key : keys) {
      log.append(batch(key, "v"), CLIENT);
    }
    flushed(log);
  }

  private static List<Long> committed(PartitionLog log) throws IOException {
    return new CommittedReader(log, 1 << 20).offsets(0, log.view().logEndOffset());
  }
}
