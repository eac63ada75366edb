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
 * Makes a node's folder of a replica from Kafka's, which it only reads. Segments and their indexes
 * become links, also the active one: new records go into a new segment. Only segments with the
 * formats v0 and v1 are rewritten. The folder is durable at the end. For one use.
 */
public final class FolderWriter {
  /** Small messages grow when they become batches, and a segment must stay below 2 GiB. */
  private static final long MAX_CONVERTED_BYTES = 1L << 30;

  private static final int BUFFER_BYTES = 1 << 20;
  private static final int ABORT_BYTES = 34;

  private final Disk disk;
  private final ScannedLog log;
  private final Path source;
  private final Path target;
  private final KafkaFolder kafkas;
  private final Map<Long, TransactionIndex.Checksum> abortChecksums = new TreeMap<>();

  /** Below this offset the node takes Kafka's transaction indexes, and reads no batch for them. */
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
    Path target = folders.of(id);
    disk.createDirectories(target);
    FolderWriter writer = new FolderWriter(disk, log, source, target);
    writer.writeSegments();
    writer.writeState();
    // Last, because it fsyncs the folder.
    folders.mark(target, id);
  }

  private void writeSegments() throws IOException {
    List<Part> parts = log.intact();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      if (part.bytes() > 0) {
        carry(part);
      }
      if (i + 1 < parts.size()) {
        fillGap(part, parts.get(i + 1).baseOffset());
      }
    }
    for (Part part : log.rest()) {
      carry(part);
    }
    if (!log.endsBadly()) {
      disk.openForAppend(target.resolve(Segment.name(log.endOffset(), ".log"))).close();
    }
  }

  /** A node takes a gap between two segments for a lost file. */
  private void fillGap(Part before, long toOffset) throws IOException {
    int epoch = log.epochs().epochOf(toOffset - 1);
    var gap = new GapSegments(disk, target, epoch, before.lastTimestampMs());
    for (long base : gap.fill(before.endOffset(), toOffset)) {
      keepAge(base, before);
    }
  }

  /** Retention goes by the time of a segment's file if its records have no timestamps, as in v0. */
  private void keepAge(long base, Part original) throws IOException {
    disk.setLastModifiedMillis(
        target.resolve(Segment.name(base, ".log")), disk.lastModifiedMillis(segmentOf(original)));
  }

  private Path segmentOf(Part part) throws IOException {
    return kafkas
        .find(part.baseOffset(), ".log")
        .orElseThrow(() -> new IOException(source + " has changed while it was read"));
  }

  private void carry(Part part) throws IOException {
    long base = part.baseOffset();
    boolean isIndexed = base < log.indexedBelow();
    if (part.isConverted()) {
      convert(part);
    } else {
      link(base, ".log");
    }
    if (!isIndexed) {
      // Kafka may have left it in the page cache.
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

  /** Writes one segment, with the unreadable bytes if it is the last. Returns its end offset. */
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
      keepAge(base, part);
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

  /** Writes the producers' states, the confirmation of the transaction indexes, and the epochs. */
  private void writeState() throws IOException {
    for (long offset : kafkas.all(".snapshot").keySet()) {
      link(offset, ".snapshot");
    }
    if (abortsBelow > 0) {
      create(
          TransactionCheckpoint.FILE,
          new TransactionCheckpoint(abortsBelow, abortChecksums).toFile());
    }
    String epochs = log.epochs().takeChanges();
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
