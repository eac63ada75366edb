package io.barnabas.log;

import static io.barnabas.log.Compacted.contents;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.log;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.Inspection;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile;
import io.barnabas.world.FileRegion;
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
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Folders that Kafka wrote: with gaps that its compaction has left, or with old formats. */
class KafkaFoldersTest {
  private static final LogConfig KEEPS_ALL = config("retention.ms", "-1");
  private static final int EPOCH = 2;
  private static final Opening RELIED_ON =
      new Opening(Opening.Tail.KEEP, EPOCH + 1, Reliance.SHARED, true);
  private static final AppendContext LEADER = new AppendContext(EPOCH + 1, Origin.CLIENT);

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final List<String> written = new ArrayList<>();
  private long seed;

  private interface Step {
    void run(SimulatedWorld world, LogDirectory logs) throws Exception;
  }

  @BeforeEach
  void makeFolder() throws IOException {
    disk.createDirectories(FOLDER);
    write(FOLDER.resolve("partition.metadata"), "version: 0\ntopic_id: " + ID.topicId());
    write(FOLDER.resolve(EpochCache.FILE), "0\n1\n" + EPOCH + " 0\n");
  }

  private void write(Path path, String text) throws IOException {
    append(path, UTF_8.encode(text));
  }

  private void append(Path path, ByteBuffer bytes) throws IOException {
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(bytes);
      file.fsync();
    }
    disk.fsyncDirectory(path.resolveSibling(""));
  }

  /** Appends a batch for each offset. Its time grows with the offset, and there are two keys. */
  private void segment(long base, long... offsets) throws IOException {
    append(log(base), ByteBuffer.allocate(0));
    for (long offset : offsets) {
      append(log(base), batch(RecordBatch.MAGIC_VALUE_V2, Compression.NONE, offset));
      written.add(offset + " k" + offset % 2 + "=v");
    }
  }

  private static ByteBuffer batch(byte magic, Compression compression, long offset) {
    return MemoryRecords.withRecords(
            magic,
            offset,
            compression,
            TimestampType.CREATE_TIME,
            RecordBatch.NO_PRODUCER_ID,
            RecordBatch.NO_PRODUCER_EPOCH,
            RecordBatch.NO_SEQUENCE,
            magic == RecordBatch.MAGIC_VALUE_V2 ? EPOCH : RecordBatch.NO_PARTITION_LEADER_EPOCH,
            false,
            Compacted.keyed(1_000 + offset, "k" + offset % 2, "v"))
        .buffer();
  }

  private void compacted() throws IOException {
    segment(0, 3, 5);
    segment(10, 14);
    segment(20);
    segment(30, 30, 37);
    segment(40, 40, 41);
  }

  private void recoveryPoint(long offset) throws IOException {
    write(DIRECTORY.resolve("recovery-point-offset-checkpoint"), "0\n1\ntopic 0 " + offset + "\n");
  }

  private RunEnd run(Step step) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    return world.run(() -> {
      LogDirectory logs = Compacted.open(world);
      step.run(world, logs);
      logs.close();
    });
  }

  private void finishes(Step step) {
    assertThat(run(step)).isEqualTo(RunEnd.FINISHED);
  }

  private void servesAll() throws IOException {
    finishes((_, logs) -> {
      assertThat(contents(logs.openOrCreate(ID, KEEPS_ALL, RELIED_ON))).isEqualTo(written);
      assertThat(logs.setAsideFolders()).isEmpty();
    });
    assertThat(damages()).isEmpty();
  }

  private List<Corruption> damages() throws IOException {
    List<Corruption> damages = new ArrayList<>();
    new Inspection(disk, damages::add).inspectFolder(FOLDER);
    return damages;
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    for (Path name : disk.list(FOLDER)) {
      files.put(name, new String(disk.content(FOLDER.resolve(name)), ISO_8859_1));
    }
    return files;
  }

  /** The node crashes before it has saved the epochs, before its next checkpoint, or after it. */
  @ParameterizedTest
  @CsvSource({
    "false, -1", "false, 0", "false, 20", "false, 200",
    "true, -1", "true, 0", "true, 20", "true, 200"
  })
  void allRecordsAroundGapsAreServed(boolean hasRecoveryPoint, int crashAfterSeconds)
      throws IOException {
    compacted();
    if (hasRecoveryPoint) {
      recoveryPoint(42);
    }
    Map<Path, String> segments = files();
    segments.values().removeIf(String::isEmpty);
    segments.keySet().removeIf(name -> !name.toString().endsWith(".log"));
    RunEnd end =
        run((world, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, KEEPS_ALL, RELIED_ON);
          assertThat(contents(log)).isEqualTo(written);
          log.append(Compacted.batch("new", "v"), LEADER);
          flushed(log);
          if (crashAfterSeconds >= 0) {
            world.threads().sleep(TimeUnit.SECONDS.toNanos(crashAfterSeconds));
            world.crash(CrashMode.LOSE_UNFLUSHED);
          }
        });
    assertThat(end).isEqualTo(crashAfterSeconds < 0 ? RunEnd.FINISHED : RunEnd.CRASHED);
    written.add("42 new=v");
    servesAll();
    servesAll();
    segments.remove(log(40).getFileName());
    assertThat(files()).containsAllEntriesOf(segments);
  }

  @Test
  void aFolderMayComeIntoADirectoryThatWasCleanlyClosed() throws IOException {
    finishes((_, _) -> {});
    compacted();
    servesAll();
    servesAll();
  }

  @Test
  void theFirstSegmentMayBeEmpty() throws IOException {
    segment(0);
    segment(7, 7);
    servesAll();
    servesAll();
  }

  @Test
  void theSegmentBeforeAnEmptyOneKeepsItsRecords() throws IOException {
    segment(0, 0, 1);
    segment(2);
    segment(7, 7);
    servesAll();
    servesAll();
  }

  @Test
  void aGapMayBeWiderThanASegment() throws IOException {
    segment(0, 1);
    segment(5L << 31, 5L << 31);
    servesAll();
    servesAll();
  }

  @Test
  void aSegmentThatIsLostLaterIsNoGap() throws IOException {
    compacted();
    servesAll();
    SegmentFiles.delete(disk, FOLDER, 10);
    assertThat(damages()).extracting(Corruption::firstOffset).containsExactly(10L);
    finishes((_, logs) ->
        assertThatThrownBy(() -> logs.openOrCreate(ID, KEEPS_ALL, RELIED_ON))
            .isInstanceOf(CorruptLogException.class));
  }

  @Test
  void aSearchByTimeFindsRecordsAndNoGap() throws IOException {
    compacted();
    finishes((_, logs) -> {
      PartitionLog log = logs.openOrCreate(ID, KEEPS_ALL);
      List<Long> found = new ArrayList<>();
      for (long timeMs : new long[] {0, 1_005, 1_006, 1_014, 1_015, 1_038}) {
        found.add(log.offsetForTimestamp(timeMs).orElseThrow().offset());
      }
      assertThat(found).containsExactly(3L, 5L, 14L, 14L, 30L, 40L);
      assertThat(log.maxTimestamp(42).offset()).isEqualTo(41);
      assertThat(log.maxTimestamp(40).offset()).isEqualTo(37);
    });
  }

  @Test
  void retentionPassesTheGaps() throws IOException {
    compacted();
    finishes((world, logs) -> {
      long ageMs = world.clock().wallTimeMillis() - 1_000;
      // Kafka's records are too old, and the gaps have no time of their own.
      PartitionLog log = Compacted.log(logs, ID, config("retention.ms", "" + (ageMs - 100)));
      long nowMs = world.clock().wallTimeMillis();
      log.append(Compacted.batch(Compacted.keyed(nowMs, "new", "v")), LEADER);
      world.threads().sleep(TimeUnit.MINUTES.toNanos(10));
      assertThat(log.view().logStartOffset()).isEqualTo(42);
    });
    written.clear();
    written.add("42 new=v");
    servesAll();
  }

  @Test
  void compactionGoesOn() throws IOException {
    compacted();
    finishes((world, logs) -> {
      PartitionLog log = Compacted.log(logs, ID, config("cleanup.policy", "compact"));
      world.threads().sleep(TimeUnit.MINUTES.toNanos(2));
      assertThat(Compacted.compact(world, log)).isTrue();
    });
    written.subList(0, 3).clear();
    servesAll();
  }

  @Test
  void aFollowerCopiesTheLog() throws IOException {
    compacted();
    segment(5L << 31, 5L << 31);
    TopicIdPartition other = new TopicIdPartition(new Uuid(3, 4), 0, "copy");
    finishes((_, logs) -> {
      PartitionLog leader = logs.openOrCreate(ID, KEEPS_ALL);
      PartitionLog follower = logs.openOrCreate(other, KEEPS_ALL);
      long end = leader.view().logEndOffset();
      while (follower.view().logEndOffset() < end) {
        try (LogSlice slice = leader.read(follower.view().logEndOffset(), end, 200, true)) {
          assertThat(slice.sizeBytes()).isPositive();
          for (FileRegion region : slice.regions()) {
            ByteBuffer bytes = ByteBuffer.allocate(region.length());
            region.file().read(bytes, region.position());
            follower.append(bytes.flip(), new AppendContext(EPOCH + 1, Origin.FOLLOWER));
          }
        }
      }
    });
    finishes((_, logs) ->
        assertThat(contents(logs.openOrCreate(other, KEEPS_ALL, RELIED_ON))).isEqualTo(written));
    List<Corruption> damages = new ArrayList<>();
    new Inspection(disk, damages::add).inspectFolder(DIRECTORY.resolve("copy-0"));
    assertThat(damages).isEmpty();
  }

  @Test
  void theInspectionAcceptsGapsOnlyInKafkasFolders() throws IOException {
    compacted();
    assertThat(damages()).isEmpty();
    disk.delete(FOLDER.resolve(EpochCache.FILE));
    assertThat(damages()).extracting(Corruption::firstOffset).containsExactly(6L, 15L, 20L, 38L);
  }

  private void oldFormat(byte magic, Compression compression, long offset) throws IOException {
    segment(0, LongStream.range(0, offset).toArray());
    append(log(0), batch(magic, compression, offset));
    append(log(0), batch(magic, compression, offset + 1));
    segment(0, offset + 2);
    segment(offset + 3, offset + 3);
  }

  @ParameterizedTest
  @CsvSource({
    "0, none, 0, false", "0, gzip, 0, true", "0, none, 2, true", "0, gzip, 2, false",
    "1, none, 0, true", "1, gzip, 0, false", "1, none, 2, false", "1, gzip, 2, true"
  })
  void oldFormatsAreRefusedAndStay(byte magic, String codec, long offset, boolean hasRecoveryPoint)
      throws IOException {
    oldFormat(magic, Compression.of(codec).build(), offset);
    if (hasRecoveryPoint) {
      recoveryPoint(offset + 4);
    }
    Map<Path, String> before = files();
    for (Opening opening : List.of(Opening.STANDALONE, RELIED_ON)) {
      finishes((_, logs) ->
          assertThatThrownBy(() -> logs.openOrCreate(ID, KEEPS_ALL, opening))
              .isInstanceOf(CorruptLogException.class)
              .hasMessageContaining("format v0 or v1"));
      assertThat(files()).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, none, 0", "0, gzip, 2", "1, none, 2", "1, gzip, 0"})
  void theInspectionNamesOldFormats(byte magic, String codec, long offset) throws IOException {
    oldFormat(magic, Compression.of(codec).build(), offset);
    assertThat(damages())
        .singleElement()
        .satisfies(damage -> {
          assertThat(damage.what()).contains("format v0 or v1");
          assertThat(damage.firstOffset()).isEqualTo(offset);
          assertThat(damage.lastOffset()).isEqualTo(offset + 1);
        });
  }
}
