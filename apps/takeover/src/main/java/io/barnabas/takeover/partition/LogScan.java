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
 *
 * <p>A gap between two segments does not end the log, as it does not in Kafka's recovery. Neither
 * the topic's settings nor the checkpoints tell where gaps can be: a follower copies them from its
 * leader, and they outlast a change of the cleanup policy. Only an offset index that describes
 * records within a gap shows that these were lost.
 */
public final class LogScan {
  /**
   * What the data directory and the metadata say of a log.
   *
   * @param hasCrashed whether anything from the recovery point's segment on may be torn
   * @param hasOtherReplicas whether lost records can be copied again. If so, the log ends before
   *     them. Otherwise it keeps the gap
   */
  public record Known(
      long startOffset, long recoveryPoint, boolean hasCrashed, boolean hasOtherReplicas) {}

  private final Disk disk;
  private final Known known;
  private final KafkaFolder folder;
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
  private Optional<Path> indexOfLostRecords = Optional.empty();

  private LogScan(Disk disk, Path path, Known known) throws IOException {
    this.disk = disk;
    this.known = known;
    folder = new KafkaFolder(disk, path);
    files = folder.all(".log");
    flushedBelow =
        known.hasCrashed()
            ? Objects.requireNonNullElse(files.floorKey(known.recoveryPoint()), 0L)
            : Long.MAX_VALUE;
    EpochCache stored = storedEpochs(disk, path);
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
      if (!isBroken && known.hasOtherReplicas() && base > Math.max(endOffset, startOffset)) {
        indexOfLostRecords = indexOfGapBefore(base);
        isBroken = indexOfLostRecords.isPresent();
      }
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
        indexOfLostRecords,
        startOffset,
        endOffset,
        Math.max(endOffset, known.recoveryPoint()),
        Math.min(flushedBelow, endOffset),
        epochs,
        Math.max(lastNotedEpoch, epochs.latest()));
  }

  /** An index that describes records between the intact segments and the next segment. */
  private Optional<Path> indexOfGapBefore(long base) throws IOException {
    Optional<Path> orphan = folder.orphanedIndex(endOffset, base);
    if (orphan.isPresent()) {
      return orphan;
    }
    try (BatchFile last = new BatchFile(disk, files.lowerEntry(base).getValue())) {
      return last.indexBeyondEnd();
    }
  }

  private void takeNotedEpochs(long base, long belowOffset) {
    while (base < flushedBelow && !noted.isEmpty() && noted.firstKey() < belowOffset) {
      Map.Entry<Long, Integer> first = noted.pollFirstEntry();
      epochs.assign(first.getValue(), first.getKey());
    }
  }

  private Part read(Path path, long base, long next) throws IOException {
    try (BatchFile file = new BatchFile(disk, path)) {
      if (base < flushedBelow && !needsEpochsOfBatches(base) && !file.beginsWithOldFormat()) {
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

  /**
   * Whether a segment may have batches before the first noted epoch, which the node would compare
   * with a wrong epoch. Deleted batches need none, unless an earlier segment has given one: it
   * would seem to last up to the first noted epoch.
   */
  private boolean needsEpochsOfBatches(long base) {
    return base < firstEpochOffset
        && (known.startOffset() < firstEpochOffset || epochs.latest() >= 0);
  }

  private Part walk(BatchFile file, long base, long next) throws IOException {
    long from = file.position();
    long goodBytes = from;
    long end = base;
    long timestampMs = RecordBatch.NO_TIMESTAMP;
    long growthBytes = 0;
    boolean hasOldFormat = false;
    for (Optional<RecordBatch> read = file.next(); read.isPresent(); read = file.next()) {
      boolean isOld = read.get().magic() < RecordBatch.MAGIC_VALUE_V2;
      RecordBatch batch = isOld ? converted(read.get()) : read.get();
      if (batch.baseOffset() < end || batch.lastOffset() >= next) {
        break;
      }
      if (!isBroken && (base >= flushedBelow || batch.baseOffset() < firstEpochOffset)) {
        takeEpochOf(batch, goodBytes == 0 ? lastBatchEnd() : end);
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

  private long lastBatchEnd() {
    return intact.reversed().stream()
        .filter(part -> part.goodBytes() > 0)
        .mapToLong(Part::endOffset)
        .findFirst()
        .orElse(0);
  }

  /**
   * Takes a batch's epoch, and the noted epochs that begin in the gap before it. A follower whose
   * log ends in that gap needs those to find that it does not diverge.
   */
  private void takeEpochOf(RecordBatch batch, long gapStart) {
    // With an epoch, replicas can find where their logs of old batches part.
    int epoch = Math.max(0, batch.partitionLeaderEpoch());
    if (gapStart < batch.baseOffset()) {
      noted
          .subMap(gapStart, batch.baseOffset())
          .forEach((start, earlier) -> {
            if (earlier <= epoch) {
              epochs.assign(earlier, start);
            }
          });
    }
    epochs.assign(epoch, batch.baseOffset());
  }

  private static RecordBatch converted(RecordBatch old) {
    return MemoryRecords.readableRecords(LegacyBatches.convert(old)).batches().iterator().next();
  }
}
