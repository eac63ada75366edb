package io.barnabas.quorum;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Builds and parses the names of a standalone node's metadata log and snapshot files. Each name
 * contains an entry index.
 */
final class QuorumFileNames {
  static final String LOCK = ".lock";
  static final String TEMPORARY = ".tmp";
  private static final String ENTRIES = "entries-";
  private static final String SNAPSHOT = "snapshot-";
  private static final String ASCII_DIGITS = "[0-9]{20}";

  /** Matches a file's 20-digit index in the digits of any script, such as Persian or Arabic. */
  private static final String DIGITS = "\\p{Nd}{20}";

  private QuorumFileNames() {}

  static String logFileName(long firstIndex) {
    return ENTRIES + digits(firstIndex);
  }

  /** Returns the file name of the snapshot whose last entry has the given index. */
  static String snapshotFileName(long index) {
    return SNAPSHOT + digits(index);
  }

  private static String digits(long index) {
    return String.format(Locale.ROOT, "%020d", index);
  }

  static NavigableMap<Long, Path> listEntries(Disk disk, Path directory) throws IOException {
    return list(disk, directory, ENTRIES, ASCII_DIGITS);
  }

  static NavigableMap<Long, Path> listSnapshots(Disk disk, Path directory) throws IOException {
    return list(disk, directory, SNAPSHOT, ASCII_DIGITS);
  }

  /**
   * Renames the newest snapshot and log file to names with ASCII digits. The first release used the
   * digits of the machine's locale, and then failed to find the files.
   *
   * <p>Does nothing if a log file with ASCII digits exists, because such files are newer and remain
   * valid.
   */
  static void renameToAsciiDigits(Disk disk, Path directory) throws IOException {
    if (!listEntries(disk, directory).isEmpty()) {
      return;
    }
    // The log file is renamed last, because its ASCII name marks the renaming as complete.
    for (String prefix : List.of(SNAPSHOT, ENTRIES)) {
      Map.Entry<Long, Path> newest = list(disk, directory, prefix, DIGITS).lastEntry();
      if (newest != null) {
        disk.rename(newest.getValue(), directory.resolve(prefix + digits(newest.getKey())));
        disk.fsyncDirectory(directory);
      }
    }
  }

  private static NavigableMap<Long, Path> list(
      Disk disk, Path directory, String prefix, String digits) throws IOException {
    NavigableMap<Long, Path> found = new TreeMap<>();
    for (Path each : disk.list(directory)) {
      if (each.toString().matches(prefix + digits)) {
        found.put(index(each), directory.resolve(each));
      }
    }
    return found;
  }

  /**
   * Lists all log files that may hold a copy of the metadata: first those with non-ASCII digits in
   * their names, which the first release failed to find again, and last the newest one with ASCII
   * digits.
   */
  static List<Path> listLogFilesOfAllCopies(Disk disk, Path directory) throws IOException {
    List<Path> files =
        new ArrayList<>(
            listInAnyDigits(disk, directory, ENTRIES).stream()
                .filter(file -> !file.getFileName().toString().matches(ENTRIES + ASCII_DIGITS))
                .toList());
    Map.Entry<Long, Path> newest = listEntries(disk, directory).lastEntry();
    if (newest != null) {
      files.add(newest.getValue());
    }
    return files;
  }

  /** Lists the snapshot files, including those whose names have non-ASCII digits. */
  static List<Path> listSnapshotsInAnyDigits(Disk disk, Path directory) throws IOException {
    return listInAnyDigits(disk, directory, SNAPSHOT);
  }

  private static List<Path> listInAnyDigits(Disk disk, Path directory, String prefix)
      throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().matches(prefix + DIGITS))
        .map(directory::resolve)
        .toList();
  }

  /**
   * Parses the entry index from the name of a log or snapshot file. Digits of any script are
   * accepted.
   */
  static long index(Path file) {
    String name = String.valueOf(file.getFileName());
    return Long.parseLong(name.substring(name.indexOf('-') + 1));
  }

  /**
   * Lists the files that can be deleted: temporary files, and all logs and snapshots except the
   * newest of each.
   */
  static List<Path> listObsoleteFiles(Disk disk, Path directory) throws IOException {
    List<Path> old = new ArrayList<>();
    for (Path each : disk.list(directory)) {
      String name = String.valueOf(each.getFileName());
      if (name.endsWith(TEMPORARY)) {
        old.add(directory.resolve(name));
      }
    }
    for (NavigableMap<Long, Path> files :
        List.of(listEntries(disk, directory), listSnapshots(disk, directory))) {
      if (!files.isEmpty()) {
        old.addAll(files.headMap(files.lastKey(), false).values());
      }
    }
    return old;
  }
}
