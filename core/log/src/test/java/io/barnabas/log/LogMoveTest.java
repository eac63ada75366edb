package io.barnabas.log;

import static io.barnabas.log.Samples.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.FileRegion;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A log moves to another directory while it gets records. The power fails at each disk operation of
 * the move, and one of the directories has all flushed records after that.
 */
class LogMoveTest {
  private static final Uuid FIRST = new Uuid(1, 1);
  private static final Uuid SECOND = new Uuid(1, 2);
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(2, 2), 0, "topic");
  private static final LogConfig CONFIG = LogConfig.of(Map.of("segment.bytes", "400"));
  private static final AppendContext CLIENT = new AppendContext(0, Origin.CLIENT);
  private static final long DISK_BYTES = 1L << 30;
  private static final int BEFORE = 10;
  private static final int MEANWHILE = 8;
  private static final int AFTER = 4;

  /** The size of a segment with one or two batches. */
  private static final int STEP_BYTES = 150;

  /** Both directories of a node. */
  private static final class Node implements Closeable {
    final LogDirectory first;
    final LogDirectory second;
    final LogDirectories all;

    Node(World world) throws IOException {
      first = LogDirectory.open(world, Path.of("/a"), LogDirectoryOptions.defaults());
      second = LogDirectory.open(world, Path.of("/b"), LogDirectoryOptions.defaults());
      Map<Uuid, LogDirectory> byId = new LinkedHashMap<>();
      byId.put(FIRST, first);
      byId.put(SECOND, second);
      all = new LogDirectories(byId, List.of());
    }

    PartitionLog open() throws IOException {
      return all.locateOrPlaceLog(ID, FIRST, true).openOrCreate(ID, CONFIG);
    }

    @Override
    public void close() throws IOException {
      first.close();
      second.close();
    }
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  @Tag("seeded")
  @Tag("soak")
  void nothingIsLostWhereverThePowerFails(CrashMode mode) {
    for (long seed : Seeds.scaled(1)) {
      long operation = 0;
      while (crashesAt(seed, operation, mode)) {
        operation++;
      }
      assertThat(operation).as("cut points tried").isGreaterThan(2 * (BEFORE + MEANWHILE + AFTER));
    }
  }

  private static boolean crashesAt(long seed, long operation, CrashMode mode) {
    SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
    disk.crashAtOperation(operation, mode);
    AtomicLong flushedEnd = new AtomicLong();
    SimulatedWorld before = new SimulatedWorld(seed, SimulationOptions.defaults(), disk);
    if (before.run(() -> move(before, flushedEnd)) == RunEnd.FINISHED) {
      return false;
    }
    SimulatedWorld after = new SimulatedWorld(seed + 1, SimulationOptions.defaults(), disk);
    String where = "seed %s, operation %s".formatted(seed, operation);
    assertThat(after.run(() -> check(after, flushedEnd.get(), where))).isEqualTo(RunEnd.FINISHED);
    return true;
  }

  private static void move(World world, AtomicLong flushedEnd) throws IOException {
    try (Node node = new Node(world)) {
      PartitionLog log = node.open();
      for (int i = 0; i < BEFORE; i++) {
        append(log, flushedEnd);
      }
      LogMove move = LogMove.begin(log, node.second);
      for (int i = 0; i < MEANWHILE; i++) {
        append(log, flushedEnd);
        assertThat(move.copy(log, STEP_BYTES)).isPositive();
      }
      move.finish(log, Samples.directory(log));
      assertThat(node.first.hasPartition(ID)).isFalse();
      PartitionLog moved = node.open();
      assertThat(moved.directory()).isSameAs(node.second);
      for (int i = 0; i < AFTER; i++) {
        append(moved, flushedEnd);
      }
      assertThat(values(moved)).hasSize(BEFORE + MEANWHILE + AFTER);
    }
  }

  private static void append(PartitionLog log, AtomicLong flushedEnd) throws IOException {
    long next = log.append(batch(value(log.view().logEndOffset())), CLIENT).lastOffset() + 1;
    CompletableFuture<Void> flushed = new CompletableFuture<>();
    log.whenFlushed(next, () -> flushed.complete(null));
    flushed.join();
    assertThat(log.isUsable()).isTrue();
    flushedEnd.set(next);
  }

  private static void check(World world, long flushedEnd, String where) throws IOException {
    try (Node node = new Node(world)) {
      PartitionLog log = node.open();
      List<String> values = values(log);
      assertThat(values).as(where).hasSizeGreaterThanOrEqualTo((int) flushedEnd);
      assertThat(values)
          .as(where)
          .isEqualTo(LongStream.range(0, values.size()).mapToObj(LogMoveTest::value).toList());
      // Continues the move of an earlier start, or begins again.
      LogDirectory other = log.directory() == node.first ? node.second : node.first;
      if (!other.hasPartition(ID)) {
        LogMove.begin(log, other).finish(log, Samples.directory(log));
        assertThat(values(other.openOrCreate(ID, CONFIG))).as(where).isEqualTo(values);
      }
    }
  }

  @Test
  void aCancelledMoveDoesNotResumeCompactionUnderAnother() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world);
              LogDirectory third =
                  LogDirectory.open(world, Path.of("/c"), LogDirectoryOptions.defaults())) {
            PartitionLog log = node.open();
            LogMove replaced = LogMove.begin(log, node.second);
            LogMove next = LogMove.begin(log, third);
            next.copy(log, STEP_BYTES);
            replaced.copy(log, STEP_BYTES);
            replaced.cancel();
            assertThat(log.compaction().isMoving()).isTrue();
            next.cancel();
            assertThat(log.compaction().isMoving()).isFalse();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Records that only the copy has are gone after the move. */
  @Test
  void aLogThatIsTruncatedMeanwhileArrivesAsItIs() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.open();
            AtomicLong flushedEnd = new AtomicLong();
            for (int i = 0; i < BEFORE; i++) {
              append(log, flushedEnd);
            }
            LogMove move = LogMove.begin(log, node.second);
            while (move.copy(log, STEP_BYTES) > 0) {
              assertThat(move.endOffset()).isPositive();
            }
            assertThat(move.endOffset()).isEqualTo(BEFORE);
            log.truncateTo(6, 1);
            log.append(batch(value(60)), new AppendContext(1, Origin.CLIENT));
            log.append(batch(value(61)), new AppendContext(1, Origin.CLIENT));
            log.deleteRecordsBefore(3);
            move.finish(log, Samples.directory(log));
            PartitionLog moved = node.open();
            assertThat(moved.directory()).isSameAs(node.second);
            assertThat(moved.view().logStartOffset()).isEqualTo(3);
            assertThat(moved.latestEpoch().value()).isEqualTo(1);
            assertThat(moved.endOffsetForEpoch(0).endOffset()).isEqualTo(6);
            assertThat(values(moved))
                .containsExactly("value-3", "value-4", "value-5", "value-60", "value-61");
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** The log then has records below the start of the copy. */
  @Test
  void aLogRestartedAtALowerOffsetIsMovedCompletely() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.open();
            log.truncateFullyAndStartAt(8, 1);
            LogMove move = LogMove.begin(log, node.second);
            assertThat(move.copy(log, STEP_BYTES)).isZero();
            log.truncateFullyAndStartAt(5, 2);
            for (int i = 0; i < BEFORE; i++) {
              log.append(batch(value(i)), new AppendContext(2, Origin.CLIENT));
            }
            List<String> expected = values(log);
            assertThat(expected).hasSize(BEFORE);
            move.finish(log, Samples.directory(log));
            PartitionLog moved = node.open();
            assertThat(moved.directory()).isSameAs(node.second);
            assertThat(moved.view().logStartOffset()).isEqualTo(5);
            assertThat(values(moved)).isEqualTo(expected);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void whereRetentionComesToTheCopyFirstItStaysWhole() {
    LogConfig small =
        LogConfig.of(
            Map.of("segment.bytes", "400", "retention.bytes", "300", "retention.ms", "-1"));
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.first.openOrCreate(ID, small);
            log.watchHighWatermark(() -> log.view().logEndOffset());
            for (int i = 0; i < BEFORE; i++) {
              log.append(batch(value(i)), CLIENT);
            }
            LogMove move = LogMove.begin(log, node.second);
            while (move.copy(log, STEP_BYTES) > 0) {
              assertThat(move.endOffset()).isPositive();
            }
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            long copied = move.sizeBytes();
            node.second.runRetentionCheck();
            assertThat(move.sizeBytes()).isLessThan(copied);
            assertThat(move.copy(log, 1 << 20)).isZero();
            assertThat(move.sizeBytes()).isLessThan(copied);
            move.finish(log, Samples.directory(log));
            PartitionLog moved = node.second.openOrCreate(ID, small);
            long start = moved.view().logStartOffset();
            assertThat(start).isBetween(1L, BEFORE - 1L);
            assertThat(values(moved))
                .isEqualTo(LongStream.range(start, BEFORE).mapToObj(LogMoveTest::value).toList());
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void damageToTheCopyIsNotTheLogs() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            List<TopicIdPartition> heard = new ArrayList<>();
            node.second.onCorruption((id, damage) -> heard.add(id));
            PartitionLog log = node.open();
            AtomicLong flushedEnd = new AtomicLong();
            for (int i = 0; i < BEFORE; i++) {
              append(log, flushedEnd);
            }
            LogMove move = LogMove.begin(log, node.second);
            while (move.copy(log, STEP_BYTES) > 0) {
              assertThat(log.compaction().isMoving()).isTrue();
            }
            world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
            Path copied = node.second.listFutureLogs().getFirst().folder();
            Samples.overwrite(world, copied.resolve(Segment.name(0, ".log")), "other");
            log.truncateTo(2, 1);
            assertThatThrownBy(() -> move.copy(log, STEP_BYTES))
                .isInstanceOf(KafkaStorageException.class);
            assertThat(heard).isEmpty();
            assertThat(node.second.failure()).isEmpty();
            assertThat(log.isUsable()).isTrue();
            move.cancel();
            assertThat(log.compaction().isMoving()).isFalse();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Reads do not verify the batches each time, so only the copy notices the damage. */
  @Test
  void damageToTheLogIsNoticedWhenItsCopyRefusesIt() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.open();
            append(log, new AtomicLong());
            LogMove move = LogMove.begin(log, node.second);
            Path file = node.first.path().resolve("topic-0").resolve(Segment.name(0, ".log"));
            world.disk().corrupt(file, world.disk().size(file) - 1, 1);
            assertThatThrownBy(() -> move.copy(log, STEP_BYTES))
                .isInstanceOf(CorruptLogException.class);
            assertThat(log.isUsable()).isFalse();
            assertThat(move.canContinue()).isTrue();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** The log has truncated records whose successors the leader has compacted away. */
  @Test
  void whatACompactedLogHasLostInATruncationTheCopyLosesToo() {
    LogConfig compacted = LogConfig.of(Map.of("cleanup.policy", "compact"));
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.first.openOrCreate(ID, compacted);
            for (int i = 0; i < BEFORE; i++) {
              log.append(Compacted.batch("key-" + i, "v"), CLIENT);
            }
            LogMove move = LogMove.begin(log, node.second);
            move.copy(log, 1 << 20);
            log.truncateTo(BEFORE - 2, 1);
            ByteBuffer fetched = Compacted.batch("key", "v");
            fetched.putLong(0, BEFORE);
            fetched.putInt(BatchFormat.LEADER_EPOCH, 1);
            log.append(fetched, new AppendContext(1, Origin.FOLLOWER));
            List<String> expected = Compacted.contents(log);
            assertThat(expected).hasSize(BEFORE - 1);
            move.finish(log, Samples.directory(log));
            PartitionLog moved = node.second.openOrCreate(ID, compacted);
            assertThat(Compacted.contents(moved)).isEqualTo(expected);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Such a transaction would never end, and consumers of committed records would wait for ever. */
  @Test
  void aTransactionFromBeforeAFullTruncationIsNotOpenAfterTheMove() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.open();
            SimpleRecord record = new SimpleRecord(1_000, new byte[1]);
            Samples.appendVerified(
                log,
                MemoryRecords.withTransactionalRecords(Compression.NONE, 5, (short) 0, 0, record)
                    .buffer());
            log.append(batch(value(1)), CLIENT);
            log.append(batch(value(2)), CLIENT);
            LogMove move = LogMove.begin(log, node.second);
            assertThat(move.copy(log, 1 << 20)).isPositive();
            log.truncateFullyAndStartAt(2, 1);
            // A new segment has a snapshot of the producers.
            while (log.segmentCount() < 2) {
              log.append(batch(value(3)), new AppendContext(1, Origin.CLIENT));
            }
            long logEnd = log.view().logEndOffset();
            assertThat(log.lastStableOffset(logEnd)).isEqualTo(logEnd);
            move.finish(log, Samples.directory(log));
            PartitionLog moved = node.open();
            assertThat(moved.directory()).isSameAs(node.second);
            assertThat(moved.view().logStartOffset()).isEqualTo(2);
            assertThat(moved.lastStableOffset(logEnd)).isEqualTo(logEnd);
            assertThat(moved.producers()).isEmpty();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Compaction may have removed the tombstone of a key that the copy still has. */
  @Test
  void theCopyOfACompactedLogStartsOverAfterARestart() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    LogConfig compacted = LogConfig.of(Map.of("cleanup.policy", "compact"));
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.first.openOrCreate(ID, compacted);
            for (int i = 0; i < BEFORE; i++) {
              SimpleRecord record = Compacted.keyed(1_000, "key-" + i, "value");
              log.append(MemoryRecords.withRecords(Compression.NONE, record).buffer(), CLIENT);
            }
            LogMove move = LogMove.begin(log, node.second);
            assertThat(move.copy(log, Integer.MAX_VALUE)).isPositive();
            assertThat(move.endOffset()).isEqualTo(BEFORE);
          }
          try (Node node = new Node(world)) {
            PartitionLog log = node.first.openOrCreate(ID, compacted);
            LogMove move = LogMove.begin(log, node.second);
            assertThat(move.copy(log, 1)).isPositive();
            assertThat(move.endOffset()).isEqualTo(1);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aCopyThatWasHardlyBegunIsRemoved() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          Path folder = Path.of("/b", "topic-0." + ID.topicId() + "-future");
          try (Node node = new Node(world)) {
            PartitionLog log = node.open();
            append(log, new AtomicLong());
            LogMove move = LogMove.begin(log, node.second);
            node.second.removeUnfinishedFolders();
            assertThat(node.second.listFutureLogs()).hasSize(1);
            move.cancel();
            world.disk().createDirectories(folder);
            node.second.removeUnfinishedFolders();
            assertThat(world.disk().exists(folder)).isFalse();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void tellsWhetherMuchMayHaveToBeCopiedAgain() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Node node = new Node(world)) {
            PartitionLog log = node.open();
            append(log, new AtomicLong());
            append(log, new AtomicLong());
            LogMove move = LogMove.begin(log, node.second);
            assertThat(move.isSourceUnchanged(log)).isFalse();
            assertThat(move.copy(log, 1 << 20)).isPositive();
            assertThat(move.isSourceUnchanged(log)).isTrue();
            log.truncateTo(1, 0);
            assertThat(move.isSourceUnchanged(log)).isFalse();
            var _ = move.copy(log, 1 << 20);
            assertThat(move.isSourceUnchanged(log)).isTrue();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static List<String> values(PartitionLog log) throws IOException {
    List<String> values = new ArrayList<>();
    long next = log.view().logStartOffset();
    while (next < log.view().logEndOffset()) {
      try (LogSlice slice = log.read(next, Long.MAX_VALUE, Integer.MAX_VALUE, true)) {
        for (FileRegion region : slice.regions()) {
          ByteBuffer bytes = ByteBuffer.allocate(region.length());
          region.file().read(bytes, region.position());
          for (Record record : MemoryRecords.readableRecords(bytes.flip()).records()) {
            assertThat(record.offset()).isEqualTo(next++);
            values.add(StandardCharsets.UTF_8.decode(record.value()).toString());
          }
        }
      }
    }
    return values;
  }

  private static String value(long number) {
    return "value-" + number;
  }
}
