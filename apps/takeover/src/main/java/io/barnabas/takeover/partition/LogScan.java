package io.barnabas.takeover.partition;

import io.barnabas.log.batch.LegacyBatches;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.takeover.partition.ScannedLog.Part;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads as little of a replica's folder as it can. Of a segment that Kafka has flushed, that is the
 * first batch's format and the batches behind the last index entry. Kafka notes no leader epoch at
 * or before a batch of format v0 or v1, so only segments before the first epoch can have such
 * batches. These are read in full, and so are those above the recovery point after a crash. For one
 * use.
 */
public final class LogScan {
  /**
   * What the data directory and the metadata say of a log.
   *
   * @param hasCrashed whether anything from the recovery point's segment on may be torn
   * @param gapsBelow a gap between segments up to this offset stays; at another one the log ends
   */
  public record Known(long startOffset, long recoveryPoint, boolean hasCrashed, long gapsBelow) {}

  private final Disk disk;
  private final Known known;
  private final NavigableMap<Long, Path> files;
  private final long flushedBelow;

  /** The file's epochs by their start offsets, until they are taken. */
  private final NavigableMap<Long, Integer> noted;

  private final long firstEpochOffset;
  private final int lastNotedEpoch;
  private final EpochCache epochs = new EpochCache();
  private final List<Part> intact = new ArrayList<>();
  private final List<Part> rest = new ArrayList<>();
  private long endOffset;
  private boolean isBroken;

  private LogScan(Disk disk, Path folder, Known known) throws IOException {
    this.disk = disk;
    this.known = known;
    files = BatchFile.segmentsIn(disk, folder);
    flushedBelow =
        known.hasCrashed()
            ? Objects.requireNonNullElse(files.floorKey(known.recoveryPoint()), 0L)
            : Long.MAX_VALUE;
    EpochCache stored = storedEpochs(disk, folder);
    noted = stored.byStart();
    firstEpochOffset = noted.isEmpty() ? Long.MAX_VALUE : noted.firstKey();
    lastNotedEpoch = stored.latest();
    endOffset = files.isEmpty() ? known.startOffset() : files.firstKey();
  }

  /**
   * Reads a folder, and changes nothing.
   *
   * @throws InvalidRecordException if a batch of an old format cannot be converted
   */
  public static ScannedLog of(Disk disk, Path folder, Known known) throws IOException {
    return new LogScan(disk, folder, known).run();
  }

  /** Without the file all batches are read, which have their epochs too. */
  private static EpochCache storedEpochs(Disk disk, Path folder) throws IOException {
    try {
      return EpochCache.load(disk, folder.resolve(EpochCache.FILE)).orElseGet(EpochCache::new);
    } catch (MalformedFileException _) {
      return new EpochCache();
    }
  }

  private ScannedLog run() throws IOException {
    long startOffset = Math.max(known.startOffset(), endOffset);
    for (Map.Entry<Long, Path> each : files.entrySet()) {
      long base = each.getKey();
      long next = Objects.requireNonNullElse(files.higherKey(base), Long.MAX_VALUE);
      isBroken |= base > Math.max(endOffset, known.gapsBelow());
      Part part = read(each.getValue(), base, next);
      if (isBroken) {
        rest.add(part);
      } else {
        intact.add(part);
        endOffset = part.endOffset();
        isBroken = part.hasBadEnd() && endOffset != next;
        takeNotedEpochs(base, isBroken || next == Long.MAX_VALUE ? endOffset : next);
      }
    }
    return new ScannedLog(
        intact,
        rest,
        startOffset,
        endOffset,
        Math.max(endOffset, known.recoveryPoint()),
        Math.min(flushedBelow, endOffset),
        epochs,
        Math.max(lastNotedEpoch, epochs.latest()));
  }

  private void takeNotedEpochs(long base, long belowOffset) {
    while (base < flushedBelow && !noted.isEmpty() && noted.firstKey() < belowOffset) {
      Map.Entry<Long, Integer> first = noted.pollFirstEntry();
      epochs.assign(first.getValue(), first.getKey());
    }
  }

  private Part read(Path path, long base, long next) throws IOException {
    try (BatchFile file = new BatchFile(disk, path)) {
      if (base < flushedBelow
          && Math.max(base, known.startOffset()) >= firstEpochOffset
          && !file.beginsWithOldFormat()) {
        file.seek(Long.MAX_VALUE);
        boolean isWhole = file.position() == 0;
        Part end = walk(file, base, next);
        if (isWhole || (!end.hasBadEnd() && !end.isConverted())) {
          return end;
        }
        file.rewind();
      }
      return walk(file, base, next);
    }
  }

  private Part walk(BatchFile file, long base, long next) throws IOException {
    long from = file.position();
    long goodBytes = from;
    long end = base;
    long timestampMs = 0;
    long growthBytes = 0;
    boolean hasOldFormat = false;
    for (Optional<RecordBatch> read = file.next(); read.isPresent(); read = file.next()) {
      boolean isOld = read.get().magic() < RecordBatch.MAGIC_VALUE_V2;
      RecordBatch batch = isOld ? converted(read.get()) : read.get();
      if (batch.baseOffset() < end || batch.lastOffset() >= next) {
        break;
      }
      if (!isBroken && (base >= flushedBelow || batch.lastOffset() < firstEpochOffset)) {
        // With an epoch, replicas can find where their logs of old batches part.
        epochs.assign(Math.max(0, batch.partitionLeaderEpoch()), batch.baseOffset());
      }
      hasOldFormat |= isOld;
      growthBytes += batch.sizeInBytes() - read.get().sizeInBytes();
      goodBytes = file.position();
      end = batch.nextOffset();
      timestampMs = batch.maxTimestamp();
    }
    long convertedBytes = hasOldFormat ? file.size() + growthBytes : 0;
    return new Part(
        base, end, file.size(), goodBytes, timestampMs, convertedBytes, goodBytes - from);
  }

  private static RecordBatch converted(RecordBatch old) {
    return MemoryRecords.readableRecords(LegacyBatches.convert(old)).batches().iterator().next();
  }
}
