package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A cleanly closed data directory with all kinds of files, to be damaged and compared. */
final class FlippedBits {
  private static final long DAY_MS = 86_400_000;
  private static final String WEEK_MS = Long.toString(7 * DAY_MS);

  /** A partition of the directory. */
  record Partition(TopicIdPartition id, LogConfig config) {
    PartitionLog open(LogDirectory logs) throws IOException {
      return Compacted.log(logs, id, config);
    }
  }

  /** Several segments, a deleted beginning, idempotent producers, leader epochs. */
  static final Partition PLAIN =
      new Partition(
          new TopicIdPartition(new Uuid(1, 2), 0, "plain"),
          config("segment.bytes", "1500", "index.interval.bytes", "200", "retention.ms", WEEK_MS));

  /** A compacted partition, with gaps between its offsets. */
  static final Partition COMPACTED =
      new Partition(
          new TopicIdPartition(new Uuid(3, 4), 12, "compacted"),
          config(
              "cleanup.policy", "compact", "segment.bytes", "1500", "index.interval.bytes", "200"));

  /** Enough bytes in the newest segment for the files that spare a scan after a crash. */
  static final Partition LARGE =
      new Partition(
          new TopicIdPartition(new Uuid(5, 6), 3, "large"),
          config("segment.bytes", "100000", "retention.ms", WEEK_MS));

  /** A partition with committed, aborted and open transactions. */
  static final Partition TRANSACTIONAL =
      new Partition(
          new TopicIdPartition(new Uuid(7, 8), 1, "transactional"),
          config("segment.bytes", "1500", "index.interval.bytes", "200", "retention.ms", WEEK_MS));

  static final List<Partition> ALL = List.of(PLAIN, COMPACTED, LARGE, TRANSACTIONAL);

  private FlippedBits() {}

  /** Makes the directory. */
  static void write(World world) throws Exception {
    try (LogDirectory logs = Compacted.open(world)) {
      long nowMs = world.clock().wallTimeMillis();
      writePlain(PLAIN.open(logs), nowMs);
      PartitionLog compacted = COMPACTED.open(logs);
      for (int i = 0; i < 200; i++) {
        String key = i % 17 == 0 ? "once-" + i : "key-" + i * i % 23;
        append(
            compacted, i / 60, MemoryRecords.withRecords(Compression.NONE, record(nowMs, i, key)));
      }
      flushed(compacted);
      logs.services().checkpoint();
      Compacted.compact(world, compacted);
      PartitionLog large = LARGE.open(logs);
      for (int i = 0; i < 45; i++) {
        SimpleRecord record = record(nowMs - DAY_MS, i, "x".repeat(4_000));
        append(
            large,
            0,
            MemoryRecords.withIdempotentRecords(Compression.NONE, 9, (short) 0, i, record));
      }
      flushed(large);
      writeTransactions(TRANSACTIONAL.open(logs), nowMs);
    }
  }

  /** Three producers take turns, and every fourth batch is the last of its transaction. */
  private static void writeTransactions(PartitionLog log, long nowMs) throws Exception {
    for (int i = 0; i < 90; i++) {
      int producer = 300 + i % 3;
      append(
          log,
          0,
          MemoryRecords.withTransactionalRecords(
              Compression.NONE,
              producer,
              (short) 0,
              i / 3,
              record(nowMs, i, "transactional-" + i)));
      if (i % 4 == 3) {
        log.endTransaction(new TransactionEnd(producer, (short) 0, 0, i % 8 == 3, 0), 0);
      }
    }
    flushed(log);
  }

  /**
   * A partition whose first segments are days older than the others, but not old enough to be
   * removed.
   */
  private static void writePlain(PartitionLog log, long nowMs) throws Exception {
    for (int i = 0; i < 120; i++) {
      SimpleRecord[] records = new SimpleRecord[1 + i % 3];
      for (int r = 0; r < records.length; r++) {
        long timeMs = nowMs - (i < 60 ? 6 : 1) * DAY_MS + (i * 31 % 40);
        records[r] = record(timeMs, 10 * i + r, "plain-" + i);
      }
      int producer = 100 + i % 2;
      append(
          log,
          i / 30,
          MemoryRecords.withIdempotentRecords(
              Compression.NONE, producer, (short) 1, sequences(i), records));
    }
    flushed(log);
    log.deleteRecordsBefore(37);
    Samples.directory(log).runRetentionCheck();
    log.watchHighWatermark(() -> 200);
  }

  /** The number of records that a producer wrote before its batch of this number. */
  private static int sequences(int batch) {
    int before = 0;
    for (int i = batch % 2; i < batch; i += 2) {
      before += 1 + i % 3;
    }
    return before;
  }

  private static SimpleRecord record(long timeMs, int number, String key) {
    return new SimpleRecord(
        timeMs,
        key.getBytes(StandardCharsets.UTF_8),
        ("value-" + number).getBytes(StandardCharsets.UTF_8));
  }

  private static void append(PartitionLog log, int epoch, MemoryRecords records)
      throws IOException {
    log.assignEpochStart(epoch);
    TransactionStart start = TransactionStart.of(records.buffer(), false);
    log.append(
        records.buffer(),
        new AppendContext(
            epoch, Origin.CLIENT, Optional.of(log.beginTransactionVerification(start))));
  }

  /** The files and their contents, without empty files and the reserved space. */
  static Map<Path, byte[]> content(SimulatedDisk disk) throws IOException {
    Map<Path, byte[]> content = new TreeMap<>();
    List<Path> folders = new ArrayList<>(List.of(DIRECTORY));
    while (!folders.isEmpty()) {
      Path folder = folders.removeLast();
      for (Path name : disk.list(folder)) {
        Path path = folder.resolve(name);
        if (disk.isDirectory(path)) {
          folders.add(path);
        } else if (disk.size(path) > 0 && disk.size(path) < 1 << 20) {
          content.put(path, disk.content(path));
        }
      }
    }
    return content;
  }

  /** A disk with these files. */
  static SimulatedDisk disk(Map<Path, byte[]> content) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    for (Map.Entry<Path, byte[]> entry : content.entrySet()) {
      disk.createDirectories(entry.getKey().resolveSibling(""));
      write(disk, entry.getKey(), entry.getValue());
    }
    return disk;
  }

  private static void write(Disk disk, Path path, byte[] bytes) throws IOException {
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(ByteBuffer.wrap(bytes));
    }
  }
}
