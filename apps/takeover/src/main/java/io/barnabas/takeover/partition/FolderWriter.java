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
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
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
  private final Set<String> names;
  private final Map<Long, TransactionIndex.Checksum> abortChecksums = new TreeMap<>();

  /** Below this offset the node takes Kafka's transaction indexes, and reads no batch for them. */
  private long abortsBelow;

  private FolderWriter(Disk disk, ScannedLog log, Path source, Path target) throws IOException {
    this.disk = disk;
    this.log = log;
    this.source = source;
    this.target = target;
    names =
        disk.list(source).stream()
            .map(Path::toString)
            .collect(Collectors.toCollection(TreeSet::new));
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
    long end = log.intact().isEmpty() ? log.endOffset() : log.intact().getFirst().baseOffset();
    long timestampMs = 0;
    for (Part part : log.intact()) {
      if (part.bytes() > 0) {
        fillGap(end, part.baseOffset(), timestampMs);
        carry(part);
        end = part.endOffset();
        timestampMs = part.lastTimestampMs();
      }
    }
    fillGap(end, log.endOffset(), timestampMs);
    for (Part part : log.rest()) {
      carry(part);
    }
    if (!log.endsBadly()) {
      disk.openForAppend(target.resolve(Segment.name(log.endOffset(), ".log"))).close();
    }
  }

  /** A node takes a gap between two segments for a lost file. */
  private void fillGap(long from, long to, long timestampMs) throws IOException {
    if (from < to) {
      var _ =
          new GapSegments(disk, target, log.epochs().epochOf(to - 1), timestampMs).fill(from, to);
    }
  }

  private void carry(Part part) throws IOException {
    long base = part.baseOffset();
    boolean isIndexed = base < log.indexedBelow();
    if (part.isConverted()) {
      convert(part);
    } else {
      link(Segment.name(base, ".log"));
    }
    if (!isIndexed) {
      // Kafka may have left it in the page cache.
      try (DiskFile file = disk.openForRead(target.resolve(Segment.name(base, ".log")))) {
        file.fsync();
      }
    } else if (!part.isConverted()) {
      link(Segment.name(base, ".index"));
      link(Segment.name(base, ".timeindex"));
    }
    String aborts = Segment.name(base, TransactionIndex.SUFFIX);
    if (base < abortsBelow && names.contains(aborts)) {
      link(aborts);
      abortChecksums.put(base, checksum(Disk.read(disk, source.resolve(aborts))));
    }
  }

  private void link(String name) throws IOException {
    if (names.contains(name)) {
      disk.link(source.resolve(name), target.resolve(name));
    }
  }

  private static TransactionIndex.Checksum checksum(ByteBuffer aborts) {
    int entries = aborts.remaining() / ABORT_BYTES;
    CRC32C crc = new CRC32C();
    crc.update(aborts);
    return new TransactionIndex.Checksum(entries, (int) crc.getValue());
  }

  private void convert(Part part) throws IOException {
    try (BatchFile old =
        new BatchFile(disk, source.resolve(Segment.name(part.baseOffset(), ".log")))) {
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
    for (String name : names) {
      if (name.endsWith(".snapshot")) {
        link(name);
      }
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
