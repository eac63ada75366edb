package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a corrupt log loadable after the operator has accepted its loss. Every readable batch keeps
 * its offsets. The unreadable offsets become gaps, as after compaction, and the log ends no earlier
 * than it did, so that no offset is used twice. It can be repeated after a crash. For one use.
 */
public final class LogSalvage {
  private static final Logger LOG = LoggerFactory.getLogger(LogSalvage.class);

  /** A reason names so many ranges of lost offsets. */
  private static final int MOST_NAMED = 8;

  private final WatchedDisk disk;
  private final Path folder;
  private final int newestEpoch;
  private final long nowMs;
  private final SetAsideFiles.Keeper keeper;

  // Of the batches that are kept so far.
  private long endOffset;
  private int epoch = -1;
  private long timestampMs = -1;

  /**
   * Changes nothing yet.
   *
   * @param newestEpoch no batch can have a later one
   */
  public LogSalvage(
      WatchedDisk disk, Path folder, int newestEpoch, long nowMs, SetAsideFiles.Keeper keeper) {
    this.disk = disk;
    this.folder = folder;
    this.newestEpoch = newestEpoch;
    this.nowMs = nowMs;
    this.keeper = keeper;
  }

  /**
   * Rewrites the log. All of it is fsynced afterwards.
   *
   * @param leastEndOffset up to which the log is known to have had records
   * @return the log end offset
   * @throws NotWrittenException if the disk is too full
   */
  public long run(CheckpointedOffsets evidence, long leastEndOffset) throws IOException {
    FolderListing found = listing();
    // It is rebuilt from the batches that stay, and may itself be what is corrupt.
    disk.delete(folder.resolve(EpochCache.FILE));
    long leastEnd = Math.max(leastEndOffset, found.highestOffset());
    for (long base : found.indexed()) {
      if (!found.segments().containsKey(base)) {
        SegmentFiles.deleteIndexes(disk, folder, base);
        disk.delete(folder.resolve(Segment.name(base, ".index")));
      }
    }
    NavigableMap<Long, Path> files = found.segments();
    long start = evidence.startOffset();
    Long first = files.floorKey(start);
    if (first == null && !evidence.hasStart()) {
      first = files.isEmpty() ? leastEnd : files.firstKey();
    }
    endOffset = first == null ? start : first;
    for (long base : files.tailMap(endOffset, true).keySet()) {
      skipTo(base);
      Long next = files.higherKey(base);
      salvage(base, next == null ? Long.MAX_VALUE : next);
    }
    skipTo(leastEnd);
    // The last batch may now follow a gap, which recovery believes only before another segment.
    Segment active = Segment.create(disk, folder, endOffset, nowMs);
    try {
      active.fsync();
    } finally {
      active.retire();
    }
    disk.fsyncDirectory(folder);
    return endOffset;
  }

  private FolderListing listing() throws IOException {
    while (true) {
      try {
        return FolderListing.tidied(disk, folder, nowMs);
      } catch (CorruptLogException e) {
        SetAsideFiles aside = keeper.forReason("A compacted segment was corrupt.");
        aside.begin();
        aside.move(e.file());
        aside.finish();
      }
    }
  }

  private void skipTo(long offset) throws IOException {
    if (offset > endOffset) {
      // Without a byte to keep, the folder still tells the operator which offsets are lost.
      SetAsideFiles aside =
          keeper.forReason(reason("missing", List.of(endOffset + " to " + (offset - 1))));
      aside.begin();
      aside.finish();
      new GapSegments(disk, folder, Math.max(0, epoch), timestampMs).fill(endOffset, offset);
      endOffset = offset;
    }
  }

  private void salvage(long base, long nextBase) throws IOException {
    Segment segment = new Segment(disk, folder, base, nowMs);
    try {
      List<Range> good = new ArrayList<>();
      List<Range> unreadable = new ArrayList<>();
      List<String> lost = new ArrayList<>();
      int bad = takeGood(segment, 0, nextBase, good);
      long firstLost = endOffset;
      while (bad < segment.size()) {
        long offset = endOffset;
        int next =
            ValidBatchSearch.behind(segment, bad, Math.max(1, offset)).orElse(segment.size());
        unreadable.add(new Range(bad, next));
        bad = takeGood(segment, next, nextBase, good);
        BatchCursor kept = segment.cursor(next, bad);
        if (kept.advance() && kept.baseOffset() > offset) {
          lost.add(offset + " to " + (kept.baseOffset() - 1));
        } else if (next == segment.size()) {
          lost.add("from %s to the end of the segment".formatted(offset));
        }
      }
      if (unreadable.isEmpty()) {
        segment.fsync();
        return;
      }
      SetAsideFiles aside = keeper.forReason(reason("unreadable", lost));
      aside.beginWith(segment, unreadable, firstLost);
      replace(segment, good, aside);
    } finally {
      segment.retire();
    }
  }

  /** Also logs the sentence. */
  private String reason(String state, List<String> offsets) {
    String named = String.join(", ", offsets.subList(0, Math.min(MOST_NAMED, offsets.size())));
    String reason =
        offsets.isEmpty()
            ? "An unclean election gave up bytes between two batches. No offset is lost there."
            : "An unclean election gave up the %s offsets %s%s."
                .formatted(state, named, offsets.size() > MOST_NAMED ? ", and more" : "");
    LOG.warn("{}: {}", folder, reason);
    return reason;
  }

  /** Adds the good batches from a position on to the ranges; returns where they end. */
  private int takeGood(Segment segment, int from, long nextBase, List<Range> good)
      throws IOException {
    BatchCursor batch = segment.cursor(from, segment.size());
    int to = from;
    while (batch.advance() && isGood(segment, batch, nextBase)) {
      to += batch.size();
      endOffset = batch.lastOffset() + 1;
      epoch = batch.leaderEpoch();
      timestampMs = Math.max(timestampMs, batch.maxTimestamp());
    }
    if (to > from) {
      good.add(new Range(from, to));
    }
    return to;
  }

  private boolean isGood(Segment segment, BatchCursor batch, long nextBase) throws IOException {
    if (!batch.isPlausible(endOffset)
        || batch.lastOffset() >= nextBase
        || batch.lastOffset() - segment.baseOffset > Integer.MAX_VALUE
        || batch.leaderEpoch() < epoch
        || batch.leaderEpoch() > newestEpoch
        || !batch.crcHolds()) {
      return false;
    }
    if (batch.baseOffset() == endOffset && batch.leaderEpoch() == epoch) {
      return true;
    }
    // A flipped bit that raises an offset or an epoch must not cost all the batches behind it.
    BatchCursor next = BatchJudge.behind(segment, batch);
    return !next.advance()
        || !next.isPlausible(endOffset)
        || next.leaderEpoch() < epoch
        || (next.baseOffset() > batch.lastOffset() && next.leaderEpoch() >= batch.leaderEpoch());
  }

  private void replace(Segment segment, List<Range> good, SetAsideFiles aside) throws IOException {
    Path rewritten = segment.path(".log.tmp");
    try {
      SetAsideFiles.copy(disk, segment, good, rewritten);
    } catch (DiskFullException | TooManyFilesException e) {
      disk.delete(rewritten);
      aside.cancel();
      throw new NotWrittenException(rewritten, e);
    }
    aside.finish();
    SegmentFiles.deleteIndexes(disk, folder, segment.baseOffset);
    disk.fsyncDirectory(folder);
    disk.rename(rewritten, segment.path(".log"));
  }
}
