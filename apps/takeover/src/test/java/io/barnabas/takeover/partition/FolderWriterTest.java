package io.barnabas.takeover.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Folders that Kafka leaves only by bad luck. */
class FolderWriterTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "t");
  private static final Path KAFKAS = Path.of("/kafka/t-0");
  private static final Path NODES = Path.of("/node");

  private final SimulatedDisk disk = new SimulatedDisk(1 << 20);

  /** A follower copies gaps from its leader, so no checkpoint of its own explains them. */
  @ParameterizedTest
  @CsvSource({"0, true", "6, true", "6, false"})
  void aGapBetweenSegmentsStays(long recoveryPoint, boolean hasCrashed) throws IOException {
    write(0, batch(2, 0, 3), batch(2, 1, 3));
    write(5, batch(2, 5, 3));
    ScannedLog log = scan(recoveryPoint, hasCrashed);
    assertThat(log.isWhole()).isTrue();
    assertThat(carry(log)).containsExactly("0: 0@3 1@3", "2: 4@3", "5: 5@3", "6:");
  }

  @Test
  void anIndexWithoutItsSegmentShowsALossUntilItIsDeleted() throws IOException {
    write(0, batch(2, 0, 0));
    Path index = write(1, ".index", ByteBuffer.allocate(0));
    write(4, batch(2, 4, 0));
    assertLostFrom(1, index);
  }

  /** A power loss can take the end of one segment and leave the next. */
  @Test
  void anIndexThatPointsBeyondItsSegmentShowsALossUntilItIsDeleted() throws IOException {
    int bytes = batch(2, 0, 0).remaining();
    write(0, batch(2, 0, 0));
    Path index = write(0, ".index", ByteBuffer.allocate(8).putInt(0, 1).putInt(4, bytes));
    write(4, batch(2, 4, 0));
    assertLostFrom(1, index);
  }

  private void assertLostFrom(long offset, Path index) throws IOException {
    ScannedLog lost = scan(0, true);
    assertThat(lost.hasLostRecords()).isTrue();
    assertThat(lost.endOffset()).isEqualTo(offset);
    assertThat(lost.indexOfLostRecords()).contains(index);
    assertThat(LogScan.of(disk, KAFKAS, new LogScan.Known(0, 0, true, false)).isWhole())
        .as("without another replica")
        .isTrue();
    assertThat(LogScan.of(disk, KAFKAS, new LogScan.Known(4, 0, true, true)).isWhole())
        .as("below the log start offset")
        .isTrue();
    disk.delete(index);
    assertThat(scan(0, true).isWhole()).isTrue();
  }

  @Test
  void anIndexOfASegmentThatKafkaWasDeletingShowsNoLoss() throws IOException {
    write(0, batch(2, 0, 0));
    write(1, ".index", ByteBuffer.allocate(0));
    write(1, ".log.deleted", batch(2, 1, 0));
    write(4, batch(2, 4, 0));
    assertThat(scan(0, true).isWhole()).isTrue();
  }

  @Test
  void epochsThatBeginInAGapAreKeptAfterAKill() throws IOException {
    write(0, batch(2, 0, 1), batch(2, 3, 3));
    write(9, batch(2, 9, 6));
    AtomicFiles.replace(disk, KAFKAS.resolve(EpochCache.FILE), "0\n5\n1 0\n2 1\n3 2\n5 4\n6 7\n");
    assertThat(scan(0, true).epochs().epochsByStartOffset())
        .isEqualTo(Map.of(0L, 1, 1L, 2, 2L, 3, 4L, 5, 7L, 6));
  }

  /** Kafka moves its first epoch to the log start offset, even into the middle of a batch. */
  @Test
  void aBatchInWhichTheLogStartsKeepsItsEpoch() throws IOException {
    SimpleRecord record = new SimpleRecord(new byte[1]);
    write(
        0,
        batch(2, 0, 0),
        MemoryRecords.withRecords(1, Compression.NONE, 1, record, record).buffer());
    AtomicFiles.replace(disk, KAFKAS.resolve(EpochCache.FILE), "0\n1\n1 2\n");
    ScannedLog log = LogScan.of(disk, KAFKAS, new LogScan.Known(2, 3, false, true));
    assertThat(log.epochs().epochsByStartOffset()).isEqualTo(Map.of(0L, 0, 1L, 1));
  }

  @Test
  void theEpochOfADeletedSegmentEndsWhereItsBatchesDo() throws IOException {
    int bytes = batch(2, 0, 0).remaining();
    write(0, batch(2, 0, 0));
    write(1, batch(2, 1, 1), batch(2, 2, 1), batch(2, 3, 1));
    write(1, ".index", ByteBuffer.allocate(8).putInt(0, 2).putInt(4, 2 * bytes));
    AtomicFiles.replace(disk, KAFKAS.resolve(EpochCache.FILE), "0\n1\n1 2\n");
    ScannedLog log = LogScan.of(disk, KAFKAS, new LogScan.Known(2, 4, false, true));
    assertThat(log.epochs().epochsByStartOffset()).isEqualTo(Map.of(0L, 0, 1L, 1));
  }

  /** The cleaner was replacing the segments 0 and 2 by one that has only offset 3. */
  @ParameterizedTest
  @CsvSource({
    "0.log 2.log 0.log.cleaned,                 0: 0@0 1@0|2: 2@0 3@0|4: 4@0|5:",
    "0.log 2.log 0.log.swap 0.index.cleaned,    0: 0@0 1@0|2: 2@0 3@0|4: 4@0|5:",
    "0.log 2.log 0.log.swap 0.index.swap,       0: 3@0|4: 4@0|5:",
    "0.log.deleted 0.index 2.log 0.log.swap,    0: 3@0|4: 4@0|5:",
    "0.log.deleted 2.log.deleted 0.log.swap,    0: 3@0|4: 4@0|5:"
  })
  void anInterruptedCompactionEndsAsInKafkasRecovery(String files, String segments)
      throws IOException {
    for (String name : files.split(" ", -1)) {
      int base = name.charAt(0) - '0';
      String suffix = name.substring(1);
      if (suffix.startsWith(".index")) {
        write(base, suffix, ByteBuffer.allocate(0));
      } else if (suffix.equals(".log") || suffix.equals(".log.deleted")) {
        write(base, suffix, batch(2, base, 0), batch(2, base + 1, 0));
      } else {
        write(base, suffix, batch(2, 3, 0));
      }
    }
    write(4, batch(2, 4, 0));
    ScannedLog log = scan(4, true);
    assertThat(log.isWhole()).isTrue();
    assertThat(String.join("|", carry(log))).isEqualTo(segments);
  }

  /** Records of format v0 have no timestamps, so retention goes by the times of the files. */
  @Test
  void rewrittenSegmentsAndTheGapsBehindThemKeepTheirAge() throws IOException {
    disk.setLastModifiedMillis(write(0, batch(0, 0, -1)), 1_000);
    disk.setLastModifiedMillis(write(5, batch(0, 5, -1)), 2_000);
    assertThat(carry(scan(6, false))).containsExactly("0: 0@0", "1: 4@0", "5: 5@0", "6:");
    List<Long> timesMs = new ArrayList<>();
    for (Path segment : BatchFile.segmentsIn(disk, NODES.resolve("t-0")).headMap(6L).values()) {
      timesMs.add(disk.lastModifiedMillis(segment));
    }
    assertThat(timesMs).containsExactly(1_000L, 1_000L, 2_000L);
  }

  @Test
  void oldBatchesGetAnEpochSoThatReplicasCanCompareThem() throws IOException {
    write(0, batch(0, 0, -1), batch(1, 1, -1), batch(2, 2, 4));
    write(3, batch(2, 3, 4));
    AtomicFiles.replace(disk, KAFKAS.resolve(EpochCache.FILE), "0\n2\n4 2\n7 4\n");
    ScannedLog log = scan(4, false);
    assertThat(log.lastLeaderEpoch()).isEqualTo(7);
    assertThat(carry(log)).containsExactly("0: 0@0 1@0 2@4", "3: 3@4", "4:");
    assertThat(AtomicFiles.readText(disk, NODES.resolve("t-0").resolve(EpochCache.FILE)))
        .isEqualTo("0\n4\n0 0\n0 0\n4 2\n4 2\n");
  }

  @Test
  void recordsBelowTheRecoveryPointThatAreGoneAreALoss() throws IOException {
    write(0, batch(2, 0, 0));
    assertThat(scan(2, false).hasLostRecords()).isTrue();
  }

  /** What cannot be read stays for the node, which sets it aside. */
  @Test
  void noFlippedBitLosesTheBytesBehindIt() throws IOException {
    write(0, batch(1, 0, -1), batch(2, 1, 0), batch(2, 2, 1));
    Path segment = KAFKAS.resolve(Segment.name(0, ".log"));
    byte[] last = Utils.toArray(batch(2, 2, 1));
    int before = (int) disk.size(segment) - last.length;
    for (int position = 0; position < before; position++) {
      disk.corrupt(segment, position, 0x10);
      carry(scan(0, true));
      assertThat(disk.content(NODES.resolve("t-0").resolve(segment.getFileName()))).endsWith(last);
      Disk.deleteWithFiles(disk, NODES.resolve("t-0"));
      disk.corrupt(segment, position, 0x10);
    }
  }

  private static ByteBuffer batch(int magic, long offset, int epoch) {
    try (MemoryRecordsBuilder builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(128),
            (byte) magic,
            Compression.NONE,
            TimestampType.CREATE_TIME,
            offset,
            -1,
            epoch)) {
      builder.append(magic == 0 ? -1 : 1_000, new byte[1], new byte[1]);
      return builder.build().buffer();
    }
  }

  private ScannedLog scan(long recoveryPoint, boolean hasCrashed) throws IOException {
    return LogScan.of(disk, KAFKAS, new LogScan.Known(0, recoveryPoint, hasCrashed, true));
  }

  private Path write(long base, ByteBuffer... batches) throws IOException {
    return write(base, ".log", batches);
  }

  private Path write(long base, String suffix, ByteBuffer... content) throws IOException {
    disk.createDirectories(KAFKAS);
    Path path = KAFKAS.resolve(Segment.name(base, suffix));
    try (DiskFile file = disk.openForAppend(path)) {
      file.append(content);
    }
    return path;
  }

  /** The node's segments, each with the last offsets and epochs of its batches. */
  private List<String> carry(ScannedLog log) throws IOException {
    FolderWriter.write(disk, log, KAFKAS, NODES, ID);
    List<String> segments = new ArrayList<>();
    for (var segment : BatchFile.segmentsIn(disk, NODES.resolve("t-0")).entrySet()) {
      StringBuilder text = new StringBuilder(segment.getKey() + ":");
      try (BatchFile file = new BatchFile(disk, segment.getValue())) {
        for (var batch = file.next(); batch.isPresent(); batch = file.next()) {
          text.append(
              " %s@%s".formatted(batch.get().lastOffset(), batch.get().partitionLeaderEpoch()));
        }
      }
      segments.add(text.toString());
    }
    return segments;
  }
}
