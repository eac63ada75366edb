package io.barnabas.log;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.directory.DamagedFolders;
import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.recovery.CheckpointedOffsets;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets aside stale segments in a data directory over which another copy was written without
 * deleting, for example by {@code cp -a}. At the copy's source, compaction or a truncation had
 * already removed those segments.
 *
 * <p>From the log start offset to the recovery point, each segment of a log ends where the next
 * segment begins. A segment that begins inside a member of that chain is therefore a leftover. If
 * no such chain exists, nothing is set aside, and recovery checks the folder as it is.
 */
record LeftoverSegments(WatchedDisk disk, DirectoryFiles files, DamagedFolders damaged) {
  private static final Logger LOG = LoggerFactory.getLogger(LeftoverSegments.class);
  private static final int NAME_DIGITS = 20;
  private static final String REASON =
      "The data directory was copied over another one, which left these segments. The log has"
          + " other segments for their offsets.";

  /**
   * The offset range of a segment's valid batches.
   *
   * @param lastEpoch the leader epoch of the last valid batch, or -1 if there is none
   */
  private record Extent(long baseOffset, long endOffset, int lastEpoch) {}

  /**
   * Moves the leftover segments of every partition into set-aside folders. Must run before any log
   * of the data directory is opened.
   */
  void setAsideLeftovers() throws IOException {
    for (StoredPartition stored : files.folders().listStored()) {
      List<Long> leftovers =
          findLeftoverBaseOffsets(
              stored.folder(), files.offsetCheckpoints().offsetsOf(stored.id(), 0));
      if (!leftovers.isEmpty()) {
        SetAsideFiles aside = damaged.forPartition(stored.id(), REASON);
        aside.createFolder();
        for (long baseOffset : leftovers) {
          aside.moveSegment(stored.folder(), baseOffset);
        }
        aside.finish();
        disk.fsyncDirectory(stored.folder());
        LOG.warn("{} They are set aside in {}", REASON, aside.folder());
      }
    }
  }

  /**
   * Returns the base offsets of the leftover segments in a folder. Segments below the log's first
   * segment are omitted, because recovery removes them.
   */
  private List<Long> findLeftoverBaseOffsets(Path folder, CheckpointedOffsets known)
      throws IOException {
    NavigableSet<Long> bases = new TreeSet<>();
    for (Path name : disk.list(folder)) {
      if (name.toString().matches("[0-9]{20}\\.log")) {
        bases.add(Long.parseLong(name.toString(), 0, NAME_DIGITS, 10));
      }
    }
    for (long first : firstSegmentCandidates(folder, bases, known.startOffset())) {
      Optional<Set<Long>> sequence =
          contiguousSegmentsFrom(folder, bases, first, known.recoveryPoint());
      if (sequence.isPresent()) {
        return bases.tailSet(first).stream()
            .filter(base -> base < known.recoveryPoint() && !sequence.get().contains(base))
            .toList();
      }
    }
    return List.of();
  }

  /**
   * Returns the base offsets of the segments that may be the log's first, the most likely first. If
   * two segments contain the log start offset, compaction has merged the higher into the lower, so
   * the lower is preferred. The exception is a lower segment that ends in an earlier leader epoch,
   * which a truncation has replaced.
   */
  private List<Long> firstSegmentCandidates(Path folder, NavigableSet<Long> bases, long startOffset)
      throws IOException {
    List<Extent> extents = new ArrayList<>();
    for (long base : bases.headSet(startOffset, true)) {
      extents.add(readExtent(folder, base));
    }
    return extents.stream()
        .sorted(
            Comparator.comparing((Extent each) -> each.endOffset() > startOffset)
                .thenComparingInt(Extent::lastEpoch)
                .reversed()
                .thenComparingLong(Extent::baseOffset))
        .map(Extent::baseOffset)
        .toList();
  }

  /**
   * Returns the base offsets of the chain of segments that begins at {@code first}, in which each
   * segment begins where the previous ends. Empty if the chain breaks below {@code upToOffset}.
   */
  private Optional<Set<Long>> contiguousSegmentsFrom(
      Path folder, Set<Long> bases, long first, long upToOffset) throws IOException {
    Set<Long> sequence = new TreeSet<>();
    for (long next = first; next < upToOffset; next = readExtent(folder, next).endOffset()) {
      if (!bases.contains(next) || !sequence.add(next)) {
        return Optional.empty();
      }
    }
    return Optional.of(sequence);
  }

  /**
   * Reads the offset range of a segment. If the offset index is usable, only the batches from its
   * last entry on are read.
   */
  private Extent readExtent(Path folder, long baseOffset) throws IOException {
    Segment segment = new Segment(disk, folder, baseOffset, 0);
    try {
      if (segment.loadIndexes(disk, Long.MAX_VALUE)) {
        Extent indexed = readExtent(segment, segment.offsetIndex().lastPosition());
        if (indexed.endOffset() > baseOffset) {
          return indexed;
        }
      }
      return readExtent(segment, 0);
    } finally {
      segment.retire();
    }
  }

  private static Extent readExtent(Segment segment, int position) throws IOException {
    long end = segment.baseOffset;
    int lastEpoch = -1;
    BatchCursor cursor = segment.scanningCursor(position);
    while (cursor.advance() && cursor.isHeaderPlausible(end) && cursor.isChecksumValid()) {
      end = cursor.lastOffset() + 1;
      lastEpoch = cursor.leaderEpoch();
    }
    return new Extent(segment.baseOffset, end, lastEpoch);
  }
}
