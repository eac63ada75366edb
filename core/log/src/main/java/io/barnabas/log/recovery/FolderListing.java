package io.barnabas.log.recovery;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.segment.SegmentSwap;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The files in a partition's folder when its log is opened. The folder is listed only once, because
 * that is a large part of a small log's startup time.
 *
 * @param names the names of all files
 * @param segments the segment files, by base offset
 * @param indexed the base offsets for which an offset index exists
 */
public record FolderListing(
    List<Path> names, NavigableMap<Long, Path> segments, NavigableSet<Long> indexed) {
  private static final int NAME_DIGITS = 20;
  private static final Pattern OF_OFFSET = Pattern.compile("\\d{20}\\.\\w+");
  private static final Pattern NAME = Pattern.compile("\\d{20}\\.(log|index)");

  /**
   * Completes an interrupted segment swap, deletes temporary and deleted files, and lists the
   * folder.
   */
  public static FolderListing cleanUpAndList(WatchedDisk disk, Path folder, long nowMs)
      throws IOException {
    List<Path> listed = disk.list(folder);
    if (SegmentSwap.isUnfinished(listed)) {
      SegmentSwap.completeInterruptedSwap(disk, folder, nowMs);
      listed = disk.list(folder);
    }
    FolderListing found = new FolderListing(new ArrayList<>(), new TreeMap<>(), new TreeSet<>());
    for (Path name : listed) {
      String text = name.toString();
      if (text.endsWith(".deleted") || text.endsWith(".tmp")) {
        disk.delete(folder.resolve(name));
        continue;
      }
      found.names.add(name);
      if (NAME.matcher(text).matches()) {
        long base = Long.parseLong(text, 0, NAME_DIGITS, 10);
        if (text.endsWith(".log")) {
          found.segments.put(base, folder.resolve(name));
        } else {
          found.indexed.add(base);
        }
      }
    }
    return found;
  }

  /** Lists a folder's segment files by base offset. It changes nothing, so the log may be open. */
  static NavigableMap<Long, Path> segmentsIn(Disk disk, Path folder) throws IOException {
    NavigableMap<Long, Path> segments = new TreeMap<>();
    for (Path name : disk.list(folder)) {
      String text = name.toString();
      if (text.endsWith(".log") && NAME.matcher(text).matches()) {
        segments.put(Long.parseLong(text, 0, NAME_DIGITS, 10), folder.resolve(name));
      }
    }
    return segments;
  }

  /**
   * Returns the highest offset that any file in the folder is named after. The log has had all
   * offsets below it.
   */
  long highestOffset() {
    return names.stream()
        .map(Path::toString)
        .filter(OF_OFFSET.asMatchPredicate())
        .mapToLong(name -> Long.parseLong(name, 0, NAME_DIGITS, 10))
        .reduce(0, Math::max);
  }

  /** Returns whether the folder contains any index file or index checksum file. */
  public boolean hasIndexFiles() {
    for (Path name : names) {
      String text = name.toString();
      if (text.endsWith("index") || text.endsWith(".checksums")) {
        return true;
      }
    }
    return false;
  }
}
