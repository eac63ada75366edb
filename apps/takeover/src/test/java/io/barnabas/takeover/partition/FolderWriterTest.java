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
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** Folders that Kafka leaves only by bad luck. */
class FolderWriterTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "t");
  private static final Path KAFKAS = Path.of("/kafka/t-0");
  private static final Path NODES = Path.of("/node");

  private final SimulatedDisk disk = new SimulatedDisk(1 << 20);

  @Test
  void aGapAboveTheRecoveryPointIsALossUnlessTheCleanerHasPassedIt() throws IOException {
    write(0, batch(2, 0, 3), batch(2, 1, 3));
    write(5, batch(2, 5, 3));
    ScannedLog lost = LogScan.of(disk, KAFKAS, new LogScan.Known(0, 0, true, 4));
    assertThat(lost.isWhole()).isFalse();
    assertThat(lost.endOffset()).isEqualTo(2);
    ScannedLog compacted = LogScan.of(disk, KAFKAS, new LogScan.Known(0, 0, true, 5));
    assertThat(compacted.isWhole()).isTrue();
    assertThat(carry(compacted)).containsExactly("0: 0@3 1@3", "2: 4@3", "5: 5@3", "6:");
  }

  @Test
  void oldBatchesGetAnEpochSoThatReplicasCanCompareThem() throws IOException {
    write(0, batch(0, 0, -1), batch(1, 1, -1), batch(2, 2, 4));
    write(3, batch(2, 3, 4));
    AtomicFiles.replace(disk, KAFKAS.resolve(EpochCache.FILE), "0\n2\n4 2\n7 4\n");
    ScannedLog log = LogScan.of(disk, KAFKAS, new LogScan.Known(0, 4, false, 0));
    assertThat(log.lastLeaderEpoch()).isEqualTo(7);
    assertThat(carry(log)).containsExactly("0: 0@0 1@0 2@4", "3: 3@4", "4:");
    assertThat(AtomicFiles.readText(disk, NODES.resolve("t-0").resolve(EpochCache.FILE)))
        .isEqualTo("0\n4\n0 0\n0 0\n4 2\n4 2\n");
  }

  @Test
  void recordsBelowTheRecoveryPointThatAreGoneAreALoss() throws IOException {
    write(0, batch(2, 0, 0));
    assertThat(LogScan.of(disk, KAFKAS, new LogScan.Known(0, 2, false, 0)).hasLostRecords())
        .isTrue();
    write(4, batch(2, 4, 0));
    ScannedLog holed = LogScan.of(disk, KAFKAS, new LogScan.Known(0, 5, false, 0));
    assertThat(holed.hasLostRecords()).as("in the middle, after a clean stop").isTrue();
    assertThat(holed.endOffset()).isEqualTo(1);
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
      carry(LogScan.of(disk, KAFKAS, new LogScan.Known(0, 0, true, 0)));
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

  private void write(long base, ByteBuffer... batches) throws IOException {
    disk.createDirectories(KAFKAS);
    try (DiskFile file = disk.openForAppend(KAFKAS.resolve(Segment.name(base, ".log")))) {
      file.append(batches);
    }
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
