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
 * Scans a replica's folder of Kafka, reading as little as possible. Of a flushed segment it reads
 * only the first batch's format and the batches after the last index entry. Kafka records no leader
 * epoch at or before a batch of format v0 or v1, so only segments before the first epoch can have
 * such batches. These are read in full, as are those above the recovery point after a crash. An
 * instance is used once.
 *
 * <p>A gap between two segments does not end the log, just as in Kafka's recovery. Neither the
 * topic's settings nor the checkpoints tell where gaps can be: a follower copies them from its
 * leader, and they outlast a change of the cleanup policy. Only an offset index that describes
 * records within a gap shows that these were lost.
 */
public final class LogScan {
  /**
   * What Kafka's checkpoints and metadata say about a log before it is scanned.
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

  /**
   * The entries of Kafka's leader epoch checkpoint by start offset. Each is removed when it is
   * added to the result.
   */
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
    files = folder.filesWithSuffix(".log");
    flushedBelow =
        known.hasCrashed()
            ? Objects.requireNonNullElse(files.floorKey(known.recoveryPoint()), 0L)
            : Long.MAX_VALUE;
    EpochCache stored = storedEpochs(disk, path);
    noted = stored.epochsByStartOffset();
    firstEpochOffset = noted.isEmpty() ? Long.MAX_VALUE : noted.firstKey();
    lastNotedEpoch = stored.latest();
    endOffset = files.isEmpty() ? known.startOffset() : files.firstKey();
  }

  /**
   * Scans a replica's folder without changing it.
   *
   * @throws InvalidRecordException if a batch of an old format cannot be converted
   */
  public static ScannedLog of(Disk disk, Path folder, Known known) throws IOException {
    return new LogScan(disk, folder, known).run();
  }

  /**
   * Reads Kafka's leader epoch checkpoint. If it is missing or malformed the result is empty, and
   * the scan reads the epochs from all batches instead.
   */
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
        addCheckpointedEpochs(base, isBroken || next == Long.MAX_VALUE ? endOffset : next);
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

  /**
   * Returns an offset index that describes records between the intact segments and the segment with
   * this base offset, which proves that those records are lost.
   */
  private Optional<Path> indexOfGapBefore(long base) throws IOException {
    Optional<Path> orphan = folder.orphanedIndex(endOffset, base);
    if (orphan.isPresent()) {
      return orphan;
    }
    try (BatchFile last = new BatchFile(disk, files.lowerEntry(base).getValue())) {
      return last.indexBeyondEnd();
    }
  }

  private void addCheckpointedEpochs(long base, long belowOffset) {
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
        Part end = scanBatches(file, base, next);
        if (isWhole || (!end.hasBadEnd() && !end.isConverted())) {
          return end;
        }
        file.rewind();
      }
      return scanBatches(file, base, next);
    }
  }

  /**
   * Returns whether a segment's batches must be read for their leader epochs, because they may
   * precede the checkpoint's first epoch and would otherwise be compared with a wrong one. Deleted
   * batches need no epoch, unless an earlier segment has supplied one, which would seem to last up
   * to the checkpoint's first epoch.
   */
  private boolean needsEpochsOfBatches(long base) {
    return base < firstEpochOffset
        && (known.startOffset() < firstEpochOffset || epochs.latest() >= 0);
  }

  private Part scanBatches(BatchFile file, long base, long next) throws IOException {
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
        addEpochOf(batch, goodBytes == 0 ? lastBatchEnd() : end);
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
   * Records a batch's leader epoch, and the checkpointed epochs that begin in the gap before the
   * batch. A follower whose log ends in that gap needs those to find that it does not diverge.
   */
  private void addEpochOf(RecordBatch batch, long gapStart) {
    // Old batches have no epoch. They get epoch 0, so that replicas can find where their logs
    // diverge.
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
