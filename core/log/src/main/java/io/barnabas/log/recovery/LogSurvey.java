package io.barnabas.log.recovery;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The readable batches and the holes of a damaged log. Only the segments with the reported damage
 * and those above the recovery point are scanned, so the time does not grow with the log's size.
 * The other segments count as intact, as they do at any startup.
 *
 * @param known what is known about the batches, without the checkpointed leader epochs if the
 *     batches contradict those
 * @param firstOffset the offset at which the log's first segment should begin
 * @param baseOffsets the base offsets of all segments from that offset on
 * @param scanned the scanned segments, by base offset
 * @param holes the holes, in offset order
 * @param readableEnd the offset after the last readable batch, with that batch's leader epoch
 * @param hasOldFormat whether the log has records in the formats v0 or v1, which only Kafka reads
 */
record LogSurvey(
    KnownBatches known,
    long firstOffset,
    NavigableSet<Long> baseOffsets,
    Map<Long, ScannedSegment> scanned,
    List<Hole> holes,
    EpochEnd readableEnd,
    boolean hasOldFormat) {
  /**
   * Scans a closed log for readable batches and holes.
   *
   * @param suspect the offsets whose segments are scanned even below the recovery point
   * @param knownEndOffset the offset up to which the log is known to have had records
   */
  static LogSurvey of(
      Disk disk,
      FolderListing listing,
      KnownBatches known,
      OffsetRange suspect,
      long knownEndOffset,
      Runnable checkNotStopping)
      throws IOException {
    long firstOffset = firstOffset(listing.segments(), known.evidence(), knownEndOffset);
    NavigableMap<Long, Path> files = listing.segments().tailMap(firstOffset, true);
    SegmentScanner scanner = new SegmentScanner(disk, known);
    long trustedBelow = Math.min(known.epochsBelow(), known.evidence().recoveryPoint());
    Map<Long, ScannedSegment> scanned = new HashMap<>();
    Holes holes = new Holes(firstOffset);
    for (Map.Entry<Long, Path> file : files.entrySet()) {
      long base = file.getKey();
      long next = Objects.requireNonNullElse(files.higherKey(base), Long.MAX_VALUE);
      // A missing segment appears as a hole after the segment before it.
      if (next > trustedBelow || (base < suspect.toOffset() && next > suspect.fromOffset())) {
        ScannedSegment segment =
            ScannedSegment.scanFile(scanner, file.getValue(), base, next, checkNotStopping);
        scanned.put(base, segment);
        segment
            .runs()
            .forEach(run ->
                holes.addReadableRange(
                    run.fromOffset(), run.endOffset(), run.leaderEpoch(), run.leaderEpoch()));
      } else {
        holes.addReadableRange(base, next, known.epochAt(base), known.epochAt(next - 1));
      }
    }
    if (scanner.contradictsEpochs()) {
      return of(
          disk,
          listing,
          known.withEpochs(new TreeMap<>(), 0),
          suspect,
          knownEndOffset,
          checkNotStopping);
    }
    EpochEnd end = new EpochEnd(holes.epoch.orElse(-1), holes.endOffset);
    if (end.endOffset() < knownEndOffset) {
      holes.found.add(new Hole(end.endOffset(), Long.MAX_VALUE, holes.epoch, OptionalInt.empty()));
    }
    return new LogSurvey(
        known,
        firstOffset,
        files.navigableKeySet(),
        scanned,
        List.copyOf(holes.found),
        end,
        scanner.hasOldFormat());
  }

  private static long firstOffset(
      NavigableMap<Long, Path> files, CheckpointedOffsets evidence, long knownEndOffset) {
    Long first = files.floorKey(evidence.startOffset());
    if (first != null) {
      return first;
    } else if (evidence.hasStart()) {
      return evidence.startOffset();
    }
    return files.isEmpty() ? knownEndOffset : files.firstKey();
  }

  /** Collects the holes between the readable parts of a log. */
  private static final class Holes {
    private final List<Hole> found = new ArrayList<>();
    private long endOffset;
    private OptionalInt epoch = OptionalInt.empty();

    Holes(long firstOffset) {
      endOffset = firstOffset;
    }

    void addReadableRange(long fromOffset, long toOffset, int firstEpoch, int lastEpoch) {
      if (fromOffset > endOffset) {
        found.add(new Hole(endOffset, fromOffset, epoch, OptionalInt.of(firstEpoch)));
      }
      endOffset = toOffset;
      epoch = OptionalInt.of(lastEpoch);
    }
  }
}
