package io.barnabas.log.journal;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files of a directory's journal: {@code journal.ID.NUMBER}. One thread makes them. */
final class JournalFiles {
  private static final Logger LOG = LoggerFactory.getLogger(JournalFiles.class);
  private static final Pattern NAME = Pattern.compile("journal\\.([0-9a-f]{16})\\.\\d{1,9}");
  private static final Pattern UNFINISHED = Pattern.compile("journal\\..*\\.tmp");

  /** Ends the name of a file that a replay has emptied. Each release removes such a file. */
  private static final String GIVEN_UP = ".spare.tmp";

  /** While it exists, the journal's files are not replayed but removed. */
  private static final String SPENT = "journal.spent";

  /** There is another file only where there is space for so many. */
  private static final int SPACE_IN_FILES = 64;

  private final WatchedDisk disk;
  private final Path directory;
  private final JournalOptions options;
  private final String prefix;
  private final long journalId;
  private int made;
  private Optional<JournalCheckpoint> checkpointed = Optional.empty();

  JournalFiles(WatchedDisk disk, Path directory, JournalOptions options, long journalId) {
    this.disk = disk;
    this.directory = directory;
    this.options = options;
    this.journalId = journalId;
    prefix = "journal." + HexFormat.of().toHexDigits(journalId) + ".";
  }

  Path directory() {
    return directory;
  }

  /**
   * Names this journal in the checkpoint and sets the mark, before the journal has a file.
   *
   * @throws IOException if the journal must not get files yet
   */
  void begin(JournalMarker mark) throws IOException {
    if (checkpointed.isEmpty()) {
      checkpoint(0, 0);
    }
    mark.set();
  }

  /**
   * Makes another file.
   *
   * @throws IOException if it cannot be made, or takes space that records need
   */
  RingFile make() throws IOException {
    if (disk.usableBytes(directory) < (long) SPACE_IN_FILES * options.fileBytes()) {
      throw new IOException("the disk is almost full");
    }
    Path path = directory.resolve(prefix + made++);
    return new RingFile(disk.openWriteThrough(path, options.fileBytes()), options.fileBytes());
  }

  /**
   * Writes the {@link JournalCheckpoint}, if it has changed. In the background.
   *
   * @throws NotWrittenException if the disk is full
   */
  void checkpoint(int files, long newestRound) throws IOException {
    JournalCheckpoint now =
        new JournalCheckpoint(journalId, files, options.fileBytes(), newestRound);
    if (!checkpointed.equals(Optional.of(now))) {
      now.write(disk.unwatched(), directory);
      checkpointed = Optional.of(now);
    }
  }

  static boolean isSpent(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(SPENT));
  }

  /** The journal's files in a directory that are to be replayed. */
  static List<Path> in(Disk disk, Path directory) throws IOException {
    return isSpent(disk, directory) ? List.of() : all(disk, directory);
  }

  /** Frees the disk space of files that no replay needs. They do not count as missing. */
  static void giveUp(Disk disk, Path directory, List<Path> spare) throws IOException {
    for (Path file : spare) {
      disk.rename(file, file.resolveSibling(file.getFileName() + GIVEN_UP));
    }
    disk.fsyncDirectory(directory);
    // Also those of a start that was interrupted.
    for (Path name : givenUp(disk, directory)) {
      try (DiskFile opened = disk.openForAppend(directory.resolve(name))) {
        opened.truncate(0);
        opened.fsync();
      }
    }
  }

  /** The names of the files that {@link #giveUp} has taken. */
  static List<Path> givenUp(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(GIVEN_UP))
        .toList();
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
  static void removeAll(Disk disk, Path directory, JournalMarker mark) throws IOException {
    Path spent = directory.resolve(SPENT);
    List<Path> replayed = in(disk, directory);
    if (!replayed.isEmpty()) {
      // Else a crash could leave old entries without the later ones that make them void.
      disk.rename(replayed.getFirst(), spent);
      disk.fsyncDirectory(directory);
    }
    List<Path> gone = new ArrayList<>(all(disk, directory));
    disk.list(directory).stream()
        .map(Path::toString)
        .filter(UNFINISHED.asMatchPredicate())
        .map(directory::resolve)
        .forEach(gone::add);
    for (Path file : gone) {
      disk.delete(file);
    }
    if (!gone.isEmpty()) {
      disk.fsyncDirectory(directory);
    }
    noteRemoval(disk, directory, mark);
    if (disk.exists(spent)) {
      disk.delete(spent);
      disk.fsyncDirectory(directory);
    }
  }

  /**
   * Says in the checkpoint and in the mark that there is no journal. A node must start on a full
   * disk, so then the checkpoint is deleted instead, and the mark may stay set.
   */
  private static void noteRemoval(Disk disk, Path directory, JournalMarker mark)
      throws IOException {
    Path checkpoint = directory.resolve(JournalCheckpoint.FILE);
    try {
      if (disk.exists(checkpoint)
          && !JournalCheckpoint.read(disk, directory)
              .equals(Optional.of(JournalCheckpoint.NO_JOURNAL))) {
        JournalCheckpoint.NO_JOURNAL.write(disk, directory);
      }
      if (mark.state() == JournalMarker.State.SET) {
        mark.clear();
      }
    } catch (NotWrittenException | DiskFullException | TooManyFilesException e) {
      LOG.warn("The removal of the journal in {} is not noted: {}", directory, e.getMessage());
      disk.delete(checkpoint);
      disk.fsyncDirectory(directory);
    }
  }

  /** Moves the journal's files out of a directory. {@link #removeAll} must follow. */
  static void setAside(Disk disk, Path directory, SetAsideFiles aside) throws IOException {
    List<Path> replayed = in(disk, directory);
    if (replayed.isEmpty()) {
      return;
    }
    aside.begin();
    // As for a removal, no crash may leave a part of the files to be replayed.
    disk.openForAppend(directory.resolve(SPENT)).close();
    disk.fsyncDirectory(directory);
    for (Path file : replayed) {
      aside.move(file);
    }
    aside.finish();
  }

  /** Removes these files, durably. */
  void remove(JournalMarker mark) throws IOException {
    removeAll(disk, directory, mark);
  }

  /** Fsyncs the files of a log that is closed. */
  void fsync(JournalledLog log) throws IOException {
    fsync(log, disk);
  }

  /** The same when nothing waits for it, so that a slow disk does not count as hung. */
  void fsyncInBackground(JournalledLog log) throws IOException {
    fsync(log, disk.unwatched());
  }

  private void fsync(JournalledLog log, Disk disk) throws IOException {
    long newest = log.newestEntry();
    Path folder = directory.resolve(log.folder);
    List<Path> names = disk.isDirectory(folder) ? disk.list(folder) : List.of();
    for (Path name : names) {
      if (name.toString().endsWith(".log")) {
        try (DiskFile file = disk.openForRead(folder.resolve(name))) {
          file.fsync();
        }
      }
    }
    if (!names.isEmpty()) {
      disk.fsyncDirectory(folder);
    }
    log.fsynced(newest);
  }
}
