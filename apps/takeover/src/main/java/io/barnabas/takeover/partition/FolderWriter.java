package io.barnabas.takeover.partition;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.LegacyBatches;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.log.recovery.GapSegments;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.TransactionCheckpoint;
import io.barnabas.log.segment.TransactionIndex;
import io.barnabas.takeover.partition.ScannedLog.Part;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Writes Barnabas's folder of a replica from Kafka's folder, which it only reads. Segments and
 * their indexes are hard-linked, including the active segment, so new records go into a new
 * segment. Only segments with the message formats v0 and v1 are rewritten. The folder is durable
 * when the write returns. An instance is used once.
 */
public final class FolderWriter {
  /**
   * The size at which a converted segment is split. Small messages grow when they become batches,
   * and a segment must stay below 2 GiB.
   */
  private static final long MAX_CONVERTED_BYTES = 1L << 30;

  private static final int BUFFER_BYTES = 1 << 20;
  private static final int ABORT_BYTES = 34;

  private final Disk disk;
  private final ScannedLog log;
  private final Path source;
  private final Path target;
  private final KafkaFolder kafkas;
  private final Map<Long, TransactionIndex.Checksum> abortChecksums = new TreeMap<>();

  /**
   * The offset below which Barnabas trusts Kafka's transaction indexes instead of rebuilding them
   * from the batches.
   */
  private long abortsBelow;

  private FolderWriter(Disk disk, ScannedLog log, Path source, Path target) throws IOException {
    this.disk = disk;
    this.log = log;
    this.source = source;
    this.target = target;
    kafkas = new KafkaFolder(disk, source);
    abortsBelow = log.indexedBelow();
  }

  /** Writes the folder of a replica into a data directory that has none of its name. */
  public static void write(
      Disk disk, ScannedLog log, Path source, Path directory, TopicIdPartition id)
      throws IOException {
    PartitionFolders folders = new PartitionFolders(disk, directory);
    Path target = folders.folderOf(id);
    disk.createDirectories(target);
    FolderWriter writer = new FolderWriter(disk, log, source, target);
    writer.writeSegments();
    writer.writeState();
    // Last, because it fsyncs the folder.
    folders.writeMetadataFile(target, id);
  }

  private void writeSegments() throws IOException {
    List<Part> parts = log.intact();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      if (part.bytes() > 0) {
        linkOrConvertSegment(part);
      }
      if (i + 1 < parts.size()) {
        fillGap(part, parts.get(i + 1).baseOffset());
      }
    }
    for (Part part : log.rest()) {
      linkOrConvertSegment(part);
    }
    if (!log.endsInUnreadableBytes()) {
      disk.openForAppend(target.resolve(Segment.name(log.endOffset(), ".log"))).close();
    }
  }

  /**
   * Fills the offsets between two segments with placeholder segments, because Barnabas would treat
   * a gap as a lost file.
   */
  private void fillGap(Part before, long toOffset) throws IOException {
    int epoch = log.epochs().epochOf(toOffset - 1);
    var gap = new GapSegments(disk, target, epoch, before.lastTimestampMs());
    for (long base : gap.fill(before.endOffset(), toOffset)) {
      copyModificationTime(base, before);
    }
  }

  /**
   * Gives a new segment the modification time of the original. Retention uses that time if the
   * records have no timestamps, as in format v0.
   */
  private void copyModificationTime(long base, Part original) throws IOException {
    disk.setLastModifiedMillis(
        target.resolve(Segment.name(base, ".log")), disk.lastModifiedMillis(segmentOf(original)));
  }

  private Path segmentOf(Part part) throws IOException {
    return kafkas
        .find(part.baseOffset(), ".log")
        .orElseThrow(() -> new IOException(source + " has changed while it was read"));
  }

  private void linkOrConvertSegment(Part part) throws IOException {
    long base = part.baseOffset();
    boolean isIndexed = base < log.indexedBelow();
    if (part.isConverted()) {
      convert(part);
    } else {
      link(base, ".log");
    }
    if (!isIndexed) {
      // Kafka may not have fsynced this segment.
      try (DiskFile file = disk.openForRead(target.resolve(Segment.name(base, ".log")))) {
        file.fsync();
      }
    } else if (!part.isConverted()) {
      link(base, ".index");
      link(base, ".timeindex");
    }
    Optional<Path> aborts = kafkas.find(base, TransactionIndex.SUFFIX);
    if (base < abortsBelow && aborts.isPresent()) {
      link(base, TransactionIndex.SUFFIX);
      abortChecksums.put(base, checksum(Disk.read(disk, aborts.get())));
    }
  }

  private void link(long offset, String suffix) throws IOException {
    Optional<Path> file = kafkas.find(offset, suffix);
    if (file.isPresent()) {
      disk.link(file.get(), target.resolve(Segment.name(offset, suffix)));
    }
  }

  private static TransactionIndex.Checksum checksum(ByteBuffer aborts) {
    int entries = aborts.remaining() / ABORT_BYTES;
    CRC32C crc = new CRC32C();
    crc.update(aborts);
    return new TransactionIndex.Checksum(entries, (int) crc.getValue());
  }

  private void convert(Part part) throws IOException {
    try (BatchFile old = new BatchFile(disk, segmentOf(part))) {
      long base = convertFrom(part.baseOffset(), old, part);
      while (old.position() < part.goodBytes()) {
        // Kafka's one transaction index does not fit several segments.
        abortsBelow = Math.min(abortsBelow, part.baseOffset());
        base = convertFrom(base, old, part);
      }
    }
  }

  /**
   * Converts batches to format v2 into one new segment, and returns its end offset. The last such
   * segment also gets the original's unreadable trailing bytes.
   */
  private long convertFrom(long base, BatchFile old, Part part) throws IOException {
    long end = base;
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try (DiskFile file = disk.openForAppend(target.resolve(Segment.name(base, ".log")))) {
      while (old.position() < part.goodBytes() && file.size() < MAX_CONVERTED_BYTES) {
        RecordBatch batch =
            old.next()
                .orElseThrow(() -> new IOException(source + " has changed while it was read"));
        ByteBuffer bytes = inNewFormat(batch);
        if (bytes.remaining() > buffer.remaining()) {
          file.append(buffer.flip(), bytes);
          buffer.clear();
        } else {
          buffer.put(bytes);
        }
        end = batch.nextOffset();
      }
      file.append(buffer.flip());
      if (old.position() == part.goodBytes()) {
        old.copyRest(part.goodBytes(), file);
      }
      copyModificationTime(base, part);
      file.fsync();
    }
    return end;
  }

  private ByteBuffer inNewFormat(RecordBatch batch) {
    if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
      ByteBuffer same = ByteBuffer.allocate(batch.sizeInBytes());
      batch.writeTo(same);
      return same.flip();
    }
    ByteBuffer converted = LegacyBatches.convert(batch);
    // The checksum does not cover the epoch.
    return converted.putInt(BatchFormat.LEADER_EPOCH, log.epochs().epochOf(batch.lastOffset()));
  }

  /**
   * Writes the replica's producer snapshots, the checkpoint that vouches for its transaction
   * indexes, and its leader epochs.
   */
  private void writeState() throws IOException {
    for (long offset : kafkas.filesWithSuffix(".snapshot").keySet()) {
      link(offset, ".snapshot");
    }
    if (abortsBelow > 0) {
      create(
          TransactionCheckpoint.FILE,
          new TransactionCheckpoint(abortsBelow, abortChecksums).encode());
    }
    String epochs = log.epochs().takeChangedCheckpointText();
    if (epochs != null) {
      create(EpochCache.FILE, StandardCharsets.UTF_8.encode(epochs));
    }
  }

  private void create(String name, ByteBuffer content) throws IOException {
    try (DiskFile file = disk.openForAppend(target.resolve(name))) {
      file.append(content);
      file.fsync();
    }
  }
}
