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

/** The names of a quorum's files; each carries an index. */
final class QuorumFileNames {
  static final String LOCK = ".lock";
  static final String TEMPORARY = ".tmp";
  private static final String ENTRIES = "entries-";
  private static final String SNAPSHOT = "snapshot-";
  private static final String PLAIN_DIGITS = "[0-9]{20}";

  /** Of any script, such as Persian or Arabic. */
  private static final String DIGITS = "\\p{Nd}{20}";

  private QuorumFileNames() {}

  static String entries(long firstIndex) {
    return ENTRIES + digits(firstIndex);
  }

  /** The file of the state after this entry. */
  static String snapshot(long index) {
    return SNAPSHOT + digits(index);
  }

  private static String digits(long index) {
    return String.format(Locale.ROOT, "%020d", index);
  }

  static NavigableMap<Long, Path> listEntries(Disk disk, Path directory) throws IOException {
    return list(disk, directory, ENTRIES, PLAIN_DIGITS);
  }

  static NavigableMap<Long, Path> listSnapshots(Disk disk, Path directory) throws IOException {
    return list(disk, directory, SNAPSHOT, PLAIN_DIGITS);
  }

  /**
   * Gives the newest files plain names. The first release named them in the digits of the machine's
   * language, and did not find them in another one.
   *
   * <p>Files with plain names that are there already are newer, and stay the ones that count.
   */
  static void makePlain(Disk disk, Path directory) throws IOException {
    if (!listEntries(disk, directory).isEmpty()) {
      return;
    }
    // The entries last: once they have a plain name, nothing is renamed any more.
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
   * The files of entries that say something: those with names in other digits, which the first
   * release did not find again, and at last the newest with a plain one.
   */
  static List<Path> listEntriesOfAllBeginnings(Disk disk, Path directory) throws IOException {
    List<Path> files =
        new ArrayList<>(
            listInAnyDigits(disk, directory, ENTRIES).stream()
                .filter(file -> !file.getFileName().toString().matches(ENTRIES + PLAIN_DIGITS))
                .toList());
    Map.Entry<Long, Path> newest = listEntries(disk, directory).lastEntry();
    if (newest != null) {
      files.add(newest.getValue());
    }
    return files;
  }

  /** Snapshots with names in any digits. */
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

  /** The index in a file's name, in any digits. */
  static long index(Path file) {
    String name = String.valueOf(file.getFileName());
    return Long.parseLong(name.substring(name.indexOf('-') + 1));
  }

  /** All that is neither the newest of its kind nor finished. */
  static List<Path> listOld(Disk disk, Path directory) throws IOException {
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
