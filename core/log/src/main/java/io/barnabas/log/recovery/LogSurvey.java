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
 * What can still be read of a damaged log. Only the segments with the reported damage and those
 * above the recovery point are scanned, so the time does not grow with the size of the log. The
 * other segments count as intact, as they do at any start.
 *
 * @param known without the noted leader epochs if the batches contradict them
 * @param firstOffset where the log's first segment should begin
 * @param baseOffsets of all segments from there on
 * @param scanned by their base offsets
 * @param holes in the order of their offsets
 * @param readableEnd behind the last readable batch
 * @param hasOldFormat whether the log has records in the format v0 or v1, which only Kafka reads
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
   * Scans a log that is not open.
   *
   * @param suspect the offsets whose segments are scanned in any case
   * @param knownEndOffset up to which the log is known to have had records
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
      // A missing segment shows as a hole behind the one before it.
      if (next > trustedBelow || (base < suspect.toOffset() && next > suspect.fromOffset())) {
        ScannedSegment segment =
            ScannedSegment.read(scanner, file.getValue(), base, next, checkNotStopping);
        scanned.put(base, segment);
        segment
            .runs()
            .forEach(run ->
                holes.readable(
                    run.fromOffset(), run.endOffset(), run.leaderEpoch(), run.leaderEpoch()));
      } else {
        holes.readable(base, next, known.epochAt(base), known.epochAt(next - 1));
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

    void readable(long fromOffset, long toOffset, int firstEpoch, int lastEpoch) {
      if (fromOffset > endOffset) {
        found.add(new Hole(endOffset, fromOffset, epoch, OptionalInt.of(firstEpoch)));
      }
      endOffset = toOffset;
      epoch = OptionalInt.of(lastEpoch);
    }
  }
}
