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
 * The files in a partition's folder when its log is opened. The folder is listed once, because that
 * is much of what a start does for a small log.
 *
 * @param names of all files
 * @param segments the data files, by their base offsets
 * @param indexed the base offsets that have an offset index
 */
public record FolderListing(
    List<Path> names, NavigableMap<Long, Path> segments, NavigableSet<Long> indexed) {
  private static final int NAME_DIGITS = 20;
  private static final Pattern OF_OFFSET = Pattern.compile("\\d{20}\\.\\w+");
  private static final Pattern NAME = Pattern.compile("\\d{20}\\.(log|index)");

  /** Looks into a folder, after it has ended what a crash left half done. */
  public static FolderListing tidied(WatchedDisk disk, Path folder, long nowMs) throws IOException {
    List<Path> listed = disk.list(folder);
    if (SegmentSwap.isUnfinished(listed)) {
      SegmentSwap.complete(disk, folder, nowMs);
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

  /** The data files of a folder by their base offsets. Changes nothing, so the log may be open. */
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

  /** The highest offset that a file is named after. The log has had the offsets below it. */
  long highestOffset() {
    return names.stream()
        .map(Path::toString)
        .filter(OF_OFFSET.asMatchPredicate())
        .mapToLong(name -> Long.parseLong(name, 0, NAME_DIGITS, 10))
        .reduce(0, Math::max);
  }

  /** Whether any segment has files that describe its batches. */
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
