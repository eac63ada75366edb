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
    // A leftover may begin between the first segment's base offset and the log start offset.
    for (long first : bases.headSet(known.startOffset(), true).descendingSet()) {
      Optional<Set<Long>> sequence = sequence(folder, bases, first, known.recoveryPoint());
      if (sequence.isPresent()) {
        return bases.tailSet(first).stream()
            .filter(base -> base < known.recoveryPoint() && !sequence.get().contains(base))
            .toList();
      }
    }
    return List.of();
  }

  /** The segments that follow each other from one on; empty if they end below an offset. */
  private Optional<Set<Long>> sequence(Path folder, Set<Long> bases, long first, long upToOffset)
      throws IOException {
    Set<Long> sequence = new TreeSet<>();
    for (long next = first; next < upToOffset; next = endOffset(folder, next)) {
      if (!bases.contains(next) || !sequence.add(next)) {
        return Optional.empty();
      }
    }
    return Optional.of(sequence);
  }

  /** The offset behind the last valid batch. An index saves reading the whole segment. */
  private long endOffset(Path folder, long baseOffset) throws IOException {
    Segment segment = new Segment(disk, folder, baseOffset, 0);
    try {
      if (segment.loadIndexes(disk, Long.MAX_VALUE)) {
        long end = endOffset(segment, segment.offsetIndex().lastPosition());
        if (end > baseOffset) {
          return end;
        }
      }
      return endOffset(segment, 0);
    } finally {
      segment.retire();
    }
  }

  private static long endOffset(Segment segment, int position) throws IOException {
    long end = segment.baseOffset;
    BatchCursor cursor = segment.scan(position);
    while (cursor.advance() && cursor.isPlausible(end) && cursor.crcHolds()) {
      end = cursor.lastOffset() + 1;
    }
    return end;
  }
}
