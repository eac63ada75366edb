package io.barnabas.log.journal;

import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of a directory's journal: {@code journal.ID.NUMBER}. One thread makes them. */
final class JournalFiles {
  private static final Pattern NAME = Pattern.compile("journal\\.([0-9a-f]{16})\\.\\d{1,9}");
  private static final Pattern UNFINISHED = Pattern.compile("journal\\..*\\.tmp");

  /** While it exists, the journal's files are not replayed but removed. */
  private static final String SPENT = "journal.spent";

  /** There is another file only where there is room for so many. */
  private static final int ROOM_IN_FILES = 64;

  private final Disk disk;
  private final Path directory;
  private final JournalOptions options;
  private final String prefix;
  private int made;

  /** The files of a new journal. */
  JournalFiles(Disk disk, Path directory, JournalOptions options, long journalId) {
    this.disk = disk;
    this.directory = directory;
    this.options = options;
    prefix = "journal." + HexFormat.of().toHexDigits(journalId) + ".";
  }

  /**
   * Makes another file.
   *
   * @throws IOException if it cannot be made, or takes room that records need
   */
  RingFile make() throws IOException {
    if (disk.usableBytes(directory) < (long) ROOM_IN_FILES * options.fileBytes()) {
      throw new IOException("the disk is almost full");
    }
    Path path = directory.resolve(prefix + made++);
    return new RingFile(disk.openWriteThrough(path, options.fileBytes()), options.fileBytes());
  }

  /** The journal's files in a directory that are to be replayed. */
  static List<Path> in(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(SPENT)) ? List.of() : all(disk, directory);
  }

  private static List<Path> all(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> NAME.matcher(name.toString()).matches())
        .map(directory::resolve)
        .toList();
  }

  /** The id that all rounds of a file have. */
  static long journalId(Path file) {
    Matcher matcher = NAME.matcher(file.getFileName().toString());
    if (!matcher.matches()) {
      throw new IllegalArgumentException(file + " is not a file of a journal");
    }
    return HexFormat.fromHexDigitsToLong(matcher.group(1));
  }

  /** Removes the journal's files from a directory, durably, including half-made files. */
  static void removeAll(Disk disk, Path directory) throws IOException {
    Path spent = directory.resolve(SPENT);
    List<Path> replayed = in(disk, directory);
    if (!replayed.isEmpty()) {
      // Else a crash could leave old entries without the later ones that make them void.
      disk.rename(replayed.getFirst(), spent);
      disk.forceDirectory(directory);
    }
    List<Path> gone = new ArrayList<>(all(disk, directory));
    disk.list(directory).stream()
        .filter(name -> UNFINISHED.matcher(name.toString()).matches())
        .map(directory::resolve)
        .forEach(gone::add);
    for (Path file : gone) {
      disk.delete(file);
    }
    if (!gone.isEmpty()) {
      disk.forceDirectory(directory);
    }
    if (disk.exists(spent)) {
      disk.delete(spent);
      disk.forceDirectory(directory);
    }
  }

  /** Removes these files, durably. */
  void remove() throws IOException {
    removeAll(disk, directory);
  }

  /** Forces the files of a log that is closed. */
  void force(JournalledLog log) throws IOException {
    long newest = log.newestEntry();
    Path folder = directory.resolve(log.folder);
    List<Path> names = disk.isDirectory(folder) ? disk.list(folder) : List.of();
    for (Path name : names) {
      if (name.toString().endsWith(".log")) {
        try (DiskFile file = disk.openForRead(folder.resolve(name))) {
          file.force();
        }
      }
    }
    if (!names.isEmpty()) {
      disk.forceDirectory(folder);
    }
    log.forced(newest);
  }
}
