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
 * Sets aside the segments that a copy over another directory has left there, although compaction or
 * a truncation had removed them at its source.
 *
 * <p>From the log start offset to the recovery point, each segment of a log ends where the next one
 * begins. A segment that begins inside one of those is therefore a leftover. If no such sequence
 * exists, nothing is proven, and recovery judges the folder as it is.
 */
record LeftoverSegments(WatchedDisk disk, DirectoryFiles files, DamagedFolders damaged) {
  private static final Logger LOG = LoggerFactory.getLogger(LeftoverSegments.class);
  private static final int NAME_DIGITS = 20;
  private static final String REASON =
      "The data directory was copied over another one, which left these segments. The log has"
          + " other segments for their offsets.";

  /**
   * The offsets of a segment's valid batches.
   *
   * @param lastEpoch the leader epoch of the last one; -1 if there is none
   */
  private record Extent(long baseOffset, long endOffset, int lastEpoch) {}

  /** Must come before any log of the directory is opened. */
  void setAside() throws IOException {
    for (StoredPartition stored : files.folders().stored()) {
      List<Long> leftovers = find(stored.folder(), files.bounds().of(stored.id(), 0));
      if (!leftovers.isEmpty()) {
        SetAsideFiles aside = damaged.forPartition(stored.id(), REASON);
        aside.begin();
        for (long baseOffset : leftovers) {
          aside.moveSegment(stored.folder(), baseOffset);
        }
        aside.finish();
        disk.fsyncDirectory(stored.folder());
        LOG.warn("{} They are set aside in {}", REASON, aside.folder());
      }
    }
  }

  /** The base offsets of a folder's leftovers. Recovery removes those below the first segment. */
  private List<Long> find(Path folder, CheckpointedOffsets known) throws IOException {
    NavigableSet<Long> bases = new TreeSet<>();
    for (Path name : disk.list(folder)) {
      if (name.toString().matches("[0-9]{20}\\.log")) {
        bases.add(Long.parseLong(name.toString(), 0, NAME_DIGITS, 10));
      }
    }
    for (long first : possibleFirsts(folder, bases, known.startOffset())) {
      Optional<Set<Long>> sequence = sequence(folder, bases, first, known.recoveryPoint());
      if (sequence.isPresent()) {
        return bases.tailSet(first).stream()
            .filter(base -> base < known.recoveryPoint() && !sequence.get().contains(base))
            .toList();
      }
    }
    return List.of();
  }

  /**
   * The segments that may be the log's first, beginning with the most likely. Of two that have the
   * log start offset, compaction has merged the higher into the lower one. The exception is a lower
   * one that ends in an earlier leader epoch, which a truncation has replaced.
   */
  private List<Long> possibleFirsts(Path folder, NavigableSet<Long> bases, long startOffset)
      throws IOException {
    List<Extent> extents = new ArrayList<>();
    for (long base : bases.headSet(startOffset, true)) {
      extents.add(extent(folder, base));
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

  /** The segments that follow each other from one on; empty if they end below an offset. */
  private Optional<Set<Long>> sequence(Path folder, Set<Long> bases, long first, long upToOffset)
      throws IOException {
    Set<Long> sequence = new TreeSet<>();
    for (long next = first; next < upToOffset; next = extent(folder, next).endOffset()) {
      if (!bases.contains(next) || !sequence.add(next)) {
        return Optional.empty();
      }
    }
    return Optional.of(sequence);
  }

  /** An index saves reading the whole segment. */
  private Extent extent(Path folder, long baseOffset) throws IOException {
    Segment segment = new Segment(disk, folder, baseOffset, 0);
    try {
      if (segment.loadIndexes(disk, Long.MAX_VALUE)) {
        Extent indexed = extent(segment, segment.offsetIndex().lastPosition());
        if (indexed.endOffset() > baseOffset) {
          return indexed;
        }
      }
      return extent(segment, 0);
    } finally {
      segment.retire();
    }
  }

  private static Extent extent(Segment segment, int position) throws IOException {
    long end = segment.baseOffset;
    int lastEpoch = -1;
    BatchCursor cursor = segment.scan(position);
    while (cursor.advance() && cursor.isPlausible(end) && cursor.crcHolds()) {
      end = cursor.lastOffset() + 1;
      lastEpoch = cursor.leaderEpoch();
    }
    return new Extent(segment.baseOffset, end, lastEpoch);
  }
}
