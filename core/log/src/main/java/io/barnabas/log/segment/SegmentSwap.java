package io.barnabas.log.segment;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.world.Disk.OpenDirectory;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the files of one or more segments by a compacted segment. After a crash at any step, the
 * log has either all of the old files or the new file. Each step is durable before the next:
 *
 * <ol>
 *   <li>The first old segment's transaction index gets the new segment's entries, which are also
 *       correct for the old segments.
 *   <li>The new file's name ends in {@code .cleaned}, and recovery would remove it.
 *   <li>Its name ends in {@code .swap}, and recovery would complete the replacement.
 *   <li>The old files' names end in {@code .deleted}.
 *   <li>The new file has the name of the first old file.
 * </ol>
 *
 * <p>The new file ends with the last offset of the last old file, which tells recovery which files
 * it replaces. It also leaves no gap between two files, however much was compacted, so that a lost
 * file is noticed.
 */
public final class SegmentSwap {
  public static final String CLEANED = ".log.cleaned";
  public static final String CLEANED_TRANSACTIONS = TransactionIndex.SUFFIX + ".cleaned";
  private static final String SWAP = ".log.swap";
  private static final Logger LOG = LoggerFactory.getLogger(SegmentSwap.class);
  private static final Pattern LOG_FILE = Pattern.compile("\\d{20}\\.log");
  private static final int NAME_DIGITS = 20;

  private SegmentSwap() {}

  /**
   * Replaces the files of old segments by that of a compacted segment, which must be fsynced. The
   * caller holds the maintenance lock.
   *
   * @throws TooManyFilesException if a file cannot be opened. The old segments are unchanged
   */
  public static void swapFiles(WatchedDisk disk, Path folder, Segment cleaned, List<Segment> old)
      throws IOException {
    // Only recovery can complete a swap that stops half-way, so the renames and their fsyncs must
    // not need another file descriptor.
    try (OpenDirectory opened = disk.openDirectory(folder)) {
      prepareSwap(disk, cleaned, old);
      Path swap = cleaned.path(SWAP);
      disk.rename(cleaned.path(CLEANED), swap);
      opened.fsync();
      SegmentFiles.markReplaced(disk, folder, cleaned.baseOffset);
      for (Segment segment : old.subList(1, old.size())) {
        SegmentFiles.markDeleted(disk, folder, segment.baseOffset);
      }
      // Without this fsync, a crash could leave the old indexes beside the new file.
      opened.fsync();
      disk.rename(swap, cleaned.path(".log"));
      opened.fsync();
    }
  }

  /** Gives the compacted segment its modification time and its transaction index file. */
  private static void prepareSwap(WatchedDisk disk, Segment cleaned, List<Segment> old)
      throws IOException {
    if (cleaned.maxTimestamp() < 0) {
      // Retention uses the file's modification time if no record has a timestamp, so that time must
      // be preserved.
      long modifiedMs = disk.lastModifiedMillis(old.getLast().path(".log"));
      disk.setLastModifiedMillis(cleaned.path(CLEANED), modifiedMs);
    }
    TransactionIndex replaced = old.getFirst().transactions();
    replaced.retire();
    try {
      cleaned.transactions().save();
    } catch (NotWrittenException e) {
      // The old segment stays, but its transaction index file may have been replaced, so the index
      // must be rebuilt.
      replaced.markLost();
      throw e;
    }
  }

  /**
   * Returns whether a folder's file names show an interrupted compaction, which {@link
   * #completeInterruptedSwap} must clean up.
   */
  public static boolean isUnfinished(List<Path> names) {
    for (Path name : names) {
      if (name.toString().endsWith(".cleaned") || name.toString().endsWith(SWAP)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Completes or undoes an interrupted swap of segments when a log is opened.
   *
   * @throws CorruptLogException if a {@code .swap} file is corrupt, so that its end does not show
   *     which files it replaces
   */
  public static void completeInterruptedSwap(WatchedDisk disk, Path folder, long nowMs)
      throws IOException {
    NavigableMap<Long, Path> logs = new TreeMap<>();
    NavigableMap<Long, Path> swaps = new TreeMap<>();
    for (Path name : disk.list(folder)) {
      String text = name.toString();
      if (text.endsWith(".cleaned")) {
        disk.delete(folder.resolve(name));
      } else if (LOG_FILE.matcher(text).matches()) {
        logs.put(parseBaseOffset(text), folder.resolve(name));
      } else if (text.endsWith(SWAP)) {
        swaps.put(parseBaseOffset(text), folder.resolve(name));
      }
    }
    for (Map.Entry<Long, Path> swap : swaps.entrySet()) {
      long base = swap.getKey();
      long end = verifiedEndOffsetOf(disk, folder, base, nowMs);
      LOG.info("Completing the interrupted compaction swap of {}", swap.getValue());
      for (long replaced : logs.subMap(base, false, end, false).keySet()) {
        SegmentFiles.delete(disk, folder, replaced);
      }
      SegmentFiles.deleteIndexes(disk, folder, base);
      disk.fsyncDirectory(folder);
      disk.rename(swap.getValue(), folder.resolve(Segment.name(base, ".log")));
      disk.fsyncDirectory(folder);
    }
  }

  private static long parseBaseOffset(String name) {
    return Long.parseLong(name, 0, NAME_DIGITS, 10);
  }

  /** Verifies a {@code .swap} file, and returns the offset after its last batch. */
  private static long verifiedEndOffsetOf(WatchedDisk disk, Path folder, long base, long nowMs)
      throws IOException {
    Segment segment = new Segment(disk, folder, base, nowMs, SWAP);
    try {
      BatchCursor cursor = segment.scanningCursor(0);
      int good = 0;
      long end = base;
      while (cursor.advance() && cursor.isHeaderPlausible(end) && cursor.isChecksumValid()) {
        good += cursor.size();
        end = cursor.lastOffset() + 1;
      }
      if (good < segment.size() || good == 0) {
        throw new CorruptLogException(
            segment.path(SWAP), good, end, Long.MAX_VALUE, "was compacted, and is corrupt");
      }
      return end;
    } finally {
      segment.retire();
    }
  }
}
