package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.idempotent;
import static io.barnabas.log.Samples.log;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.overwrite;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.inspect.BatchHeader;
import io.barnabas.log.inspect.BatchReader;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.inspect.RecordPosition;
import io.barnabas.log.inspect.SegmentSummary;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** The inspection reads all files of a log with code of its own, and names the damage in them. */
class InspectionTest {
  private static final LogConfig CONFIG =
      Samples.config("segment.bytes", "2000", "index.interval.bytes", "1", "retention.ms", "-1");

  /** The size of a batch with one short value. */
  private static final int BATCH_BYTES = 75;

  /** Each round writes six records in three batches. */
  private static final int ROUNDS = 14;

  private interface Body {
    void run(SimulatedMachine machine) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> body.run(world.machine("n1")))).isEqualTo(RunEnd.FINISHED);
  }

  /** Plain, compressed and idempotent batches, of two leader epochs, in several segments. */
  private static void write(SimulatedMachine machine) throws Exception {
    try (LogDirectory logs = open(machine)) {
      PartitionLog log = logs.openOrCreate(ID, CONFIG);
      for (int i = 0; i < ROUNDS; i++) {
        AppendContext context = new AppendContext(2 * i / ROUNDS, Origin.CLIENT);
        log.append(batch(Compression.NONE, 1_000 + 10 * (i % 7), "value-1"), context);
        log.append(batch(Compression.gzip().build(), 5_000, "a", "b", "c"), context);
        log.append(idempotent(7, 0, 2 * i, 2), context);
      }
      flushed(log);
    }
  }

  private static List<Corruption> damages(SimulatedMachine machine) throws IOException {
    List<Corruption> damages = new ArrayList<>();
    Inspection inspection = new Inspection(machine.disk(), damages::add);
    inspection.inspectFolder(FOLDER);
    inspection.inspectFolder(DIRECTORY);
    assertThat(inspection.totals().damaged()).isEqualTo(damages.size());
    return damages;
  }

  @Test
  void filesWrittenByTheLogPassInspection() {
    run(machine -> {
      write(machine);
      List<Corruption> damages = new ArrayList<>();
      Inspection inspection = new Inspection(machine.disk(), damages::add);
      inspection.inspectFolder(FOLDER);
      assertThat(damages).isEmpty();
      assertThat(inspection.totals().records()).isEqualTo(ROUNDS * 6);
      assertThat(inspection.totals().batches()).isEqualTo(ROUNDS * 3);
      assertThat(inspection.totals().files()).isGreaterThan(6);
      inspection.inspectFolder(DIRECTORY);
      assertThat(damages).isEmpty();
    });
  }

  @Test
  void aCorruptBatchThatWasSetAsideIsNamedWithItsOwnOffsets() {
    run(machine -> {
      SimulatedDisk disk = machine.disk();
      byte[] batch =
          Utils.toArray(
              MemoryRecords.withRecords(
                      10,
                      Compression.NONE,
                      0,
                      new SimpleRecord(new byte[1]),
                      new SimpleRecord(new byte[1]))
                  .buffer());
      batch[batch.length - 1] ^= 1;
      Path file = Path.of("/00000000000000000000.log");
      try (DiskFile out = disk.openForAppend(file)) {
        out.append(ByteBuffer.wrap(batch));
      }
      try (BatchReader reader = BatchReader.open(disk, file)) {
        assertThat(reader.next())
            .contains(
                new Corruption(
                    file, 0, batch.length, 10, 11, "is a batch that does not match its checksum"));
      }
    });
  }

  @Test
  void aDamagedBatchIsNamedAndThoseBehindItAreRead() {
    run(machine -> {
      SimulatedDisk disk = machine.disk();
      try (LogDirectory logs = open(machine)) {
        Samples.fill(logs.openOrCreate(ID, Samples.config()), 5);
      }
      disk.corrupt(log(0), BATCH_BYTES + 70, 1);
      assertThat(damages(machine))
          .containsExactly(
              new Corruption(
                  log(0),
                  BATCH_BYTES,
                  BATCH_BYTES,
                  1,
                  1,
                  "is a batch that does not match its checksum"));
      assertThat(SegmentSummary.of(disk, log(0)).batches()).isEqualTo(4);
      disk.corrupt(log(0), BATCH_BYTES + 70, 1);
      // The checksum does not cover the length, which now points behind the file's end.
      disk.corrupt(log(0), BATCH_BYTES + 9, 1);
      assertThat(damages(machine))
          .containsExactly(new Corruption(log(0), BATCH_BYTES, BATCH_BYTES, 1, 1, "is no batch"));
      disk.corrupt(log(0), BATCH_BYTES + 9, 1);
      disk.corrupt(log(0), BATCH_BYTES + 7, 4);
      assertThat(damages(machine))
          .extracting(Corruption::position)
          .as("offset 5 where 1 was, and then 2")
          .containsExactly(2L * BATCH_BYTES);
      disk.corrupt(log(0), BATCH_BYTES + 7, 4);
      cut(disk, log(0), 5 * BATCH_BYTES - 30);
      assertThat(damages(machine))
          .contains(
              new Corruption(
                  log(0), 4 * BATCH_BYTES, BATCH_BYTES - 30, 4, -1, "is the beginning of a batch"));
    });
  }

  private static void cut(SimulatedDisk disk, Path file, int bytes) throws IOException {
    try (DiskFile open = disk.openForAppend(file)) {
      open.truncate(bytes);
    }
  }

  /** Not even where no checksum is: offsets, lengths and leader epochs must fit to each other. */
  @Test
  void noBitOfABatchFlipsUnseen() {
    run(machine -> {
      write(machine);
      int size = (int) machine.disk().size(log(0));
      for (int at = 0; at < size; at++) {
        int mask = 1 << (at % 8);
        machine.disk().corrupt(log(0), at, mask);
        assertThat(damages(machine)).as("byte %s", at).isNotEmpty();
        machine.disk().corrupt(log(0), at, mask);
      }
    });
  }

  /** A flipped bit in a time index goes unseen only if the offset stays in the same batch. */
  @Test
  void noBitOfAnIndexOrSnapshotFlipsUnseen() {
    run(machine -> {
      write(machine);
      for (Path name : machine.disk().list(FOLDER)) {
        if (!name.toString().matches("\\d{20}\\.(index|timeindex|snapshot)")) {
          continue;
        }
        Path file = FOLDER.resolve(name);
        for (int at = 0; at < machine.disk().size(file); at++) {
          boolean isLowInOffset = name.toString().endsWith("timeindex") && at % 12 == 11;
          int mask = isLowInOffset ? 0x80 : 1 << (at % 8);
          machine.disk().corrupt(file, at, mask);
          assertThat(damages(machine))
              .as("byte %s of %s", at, name)
              .isNotEmpty()
              .allSatisfy(damage -> assertThat(damage.file()).isEqualTo(file));
          machine.disk().corrupt(file, at, mask);
        }
      }
    });
  }

  @Test
  void noBitOfATransactionIndexFlipsUnseen() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        String never = Long.toString(Long.MAX_VALUE);
        LogConfig config = Samples.config("segment.bytes", "300", "segment.ms", never);
        PartitionLog log = logs.openOrCreate(ID, config);
        Samples.appendVerified(
            log, Compacted.transactional(5, 0, Compacted.keyed(1_000, "k", "v")));
        log.endTransaction(new TransactionEnd(5, (short) 0, 0, false, 0), 0);
        Samples.fill(log, 9);
      }
      Path file = FOLDER.resolve(Segment.name(0, ".txnindex"));
      assertThat(damages(machine)).isEmpty();
      assertThat(machine.disk().size(file)).isEqualTo(34);
      for (int at = 0; at < 34; at++) {
        machine.disk().corrupt(file, at, 1 << (at % 8));
        assertThat(damages(machine))
            .as("byte %s", at)
            .extracting(Corruption::file)
            .containsExactly(file);
        machine.disk().corrupt(file, at, 1 << (at % 8));
      }
    });
  }

  @Test
  void aCleanStopSavesTheNewestAbort() {
    run(machine -> {
      for (int aborts = 1; aborts <= 3; aborts++) {
        try (LogDirectory logs = open(machine)) {
          PartitionLog log = logs.openOrCreate(ID, Samples.config("retention.ms", "-1"));
          long nowMs = machine.clock().wallTimeMillis();
          Samples.appendVerified(
              log, Compacted.transactional(aborts, 0, Compacted.keyed(nowMs, "k", "v")));
          log.endTransaction(new TransactionEnd(aborts, (short) 0, 0, false, 0), 0);
        }
        assertThat(machine.disk().content(FOLDER.resolve(Segment.name(0, ".txnindex"))))
            .hasSize(34 * aborts);
        assertThat(damages(machine)).isEmpty();
      }
    });
  }

  @Test
  void smallFilesThatCannotBeAreNamed() {
    run(machine -> {
      write(machine);
      Path epochs = FOLDER.resolve("leader-epoch-checkpoint");
      overwrite(machine, epochs, "0\n2\n1 5\n0 9\n");
      assertThat(damages(machine))
          .containsExactly(
              new Corruption(epochs, 8, -1, -1, -1, "has epochs that are not in order"));
      machine.disk().delete(epochs);
      Path mark = FOLDER.resolve("partition.metadata");
      overwrite(machine, mark, "version: 0\ntopic-id: x\n");
      assertThat(damages(machine)).extracting(Corruption::file).containsExactly(mark);
      overwrite(machine, mark, "version: 0\ntopic_id: " + ID.topicId());
      Path points = DIRECTORY.resolve("recovery-point-offset-checkpoint");
      overwrite(machine, points, "0\n1\ntopic 0 -4\n");
      assertThat(damages(machine))
          .containsExactly(
              new Corruption(points, 4, -1, -1, -1, "has '-4' where a number must be"));
    });
  }

  @Test
  void aSegmentWithoutItsLogIsGone() {
    run(machine -> {
      write(machine);
      machine.disk().delete(log(0));
      assertThat(damages(machine))
          .isNotEmpty()
          .allSatisfy(damage -> {
            assertThat(damage.file()).isEqualTo(log(0));
            assertThat(damage.what()).startsWith("is gone");
          });
    });
  }

  @Test
  void aWholeSegmentThatIsGoneIsNamedByItsOffsets() {
    run(machine -> {
      try (LogDirectory logs = open(machine)) {
        Samples.fill(logs.openOrCreate(ID, Samples.config("segment.bytes", "310")), 20);
      }
      assertThat(damages(machine)).isEmpty();
      SegmentFiles.delete(machine.disk(), FOLDER, 4);
      assertThat(damages(machine))
          .containsExactly(
              new Corruption(
                  log(0),
                  4 * BATCH_BYTES,
                  -1,
                  4,
                  7,
                  "is not followed by the next offsets: a file is gone"));
      // Kafka writes each epoch once, and its compaction leaves such holes.
      overwrite(machine, FOLDER.resolve("leader-epoch-checkpoint"), "0\n1\n0 0\n");
      assertThat(damages(machine)).isEmpty();
    });
  }

  /** As while a node writes: the index is read later than the log, and has later entries. */
  @Test
  void anIndexMayBeAheadOfALogThatGrows() {
    run(machine -> {
      write(machine);
      Path file = log(0);
      byte[] all = machine.disk().content(file);
      int half = all.length / 2;
      cut(machine.disk(), file, half);
      Path index = FOLDER.resolve(Segment.name(0, ".index"));
      assertThat(damages(machine)).extracting(Corruption::file).contains(index);
      List<Corruption> damages = new ArrayList<>();
      Inspection inspection =
          new Inspection(
              machine.disk(),
              damage -> {
                if (damages.isEmpty()) {
                  append(machine.disk(), file, ByteBuffer.wrap(all, half, all.length - half));
                }
                damages.add(damage);
              });
      // The batch is half written. The rest is written while the inspection reports that.
      inspection.inspectFile(file);
      assertThat(damages).extracting(Corruption::file).containsExactly(file);
    });
  }

  private static void append(SimulatedDisk disk, Path file, ByteBuffer bytes) {
    try (DiskFile open = disk.openForAppend(file)) {
      open.append(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void offsetsAndTimesAreFound() {
    run(machine -> {
      SimulatedDisk disk = machine.disk();
      write(machine);
      SegmentSummary summary = SegmentSummary.of(disk, log(0));
      assertThat(summary.firstOffset()).isZero();
      assertThat(summary.lastOffset()).isEqualTo(summary.records() - 1);
      assertThat(summary.maxTimestampMs()).isEqualTo(5_002);
      List<Corruption> passed = new ArrayList<>();
      RecordPosition second = RecordPosition.ofOffset(disk, log(0), 2, passed::add).orElseThrow();
      assertThat(second.offset()).isEqualTo(2);
      assertThat(second.batch().baseOffset()).isEqualTo(1);
      assertThat(second.batch().position()).isEqualTo(BATCH_BYTES);
      RecordPosition late = RecordPosition.ofTime(disk, log(0), 5_001, passed::add).orElseThrow();
      assertThat(late.offset()).isEqualTo(2);
      assertThat(RecordPosition.ofTime(disk, log(0), 5_003, passed::add)).isEmpty();
      assertThat(RecordPosition.ofOffset(disk, log(0), summary.lastOffset() + 1, passed::add))
          .isEmpty();
      assertThat(passed).isEmpty();
      disk.corrupt(log(0), BATCH_BYTES + 70, 1);
      assertThat(RecordPosition.ofOffset(disk, log(0), 2, passed::add).orElseThrow().offset())
          .isGreaterThan(2);
      assertThat(passed).extracting(Corruption::position).containsExactly((long) BATCH_BYTES);
    });
  }

  /** The value of a record may be a log. */
  @Test
  void aBatchInAValueIsNoneOfTheLog() {
    run(machine -> {
      ByteBuffer inner = batch("inner");
      inner.putLong(0, 50);
      byte[] value = new byte[inner.remaining()];
      inner.get(value);
      ByteBuffer outer =
          org.apache.kafka.common.record.internal.MemoryRecords.withRecords(
                  Compression.NONE,
                  new org.apache.kafka.common.record.internal.SimpleRecord(1, value))
              .buffer();
      try (LogDirectory logs = open(machine)) {
        PartitionLog log = logs.openOrCreate(ID, Samples.config());
        log.append(outer, CLIENT);
        log.append(batch("after"), CLIENT);
        flushed(log);
      }
      machine.disk().corrupt(log(0), 20, 1);
      List<Long> offsets = new ArrayList<>();
      try (BatchReader reader = BatchReader.open(machine.disk(), log(0))) {
        for (var piece = reader.next(); piece.isPresent(); piece = reader.next()) {
          if (piece.get() instanceof BatchHeader batch) {
            offsets.add(batch.baseOffset());
          }
        }
      }
      assertThat(offsets).containsExactly(1L);
    });
  }
}
