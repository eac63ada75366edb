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
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, lists and removes the files of a data directory's journal, which are named {@code
 * journal.ID.NUMBER}. Only one thread creates them.
 */
final class JournalFiles {
  private static final Logger LOG = LoggerFactory.getLogger(JournalFiles.class);
  private static final Pattern NAME = Pattern.compile("journal\\.([0-9a-f]{16})\\.\\d{1,9}");
  private static final Pattern UNFINISHED = Pattern.compile("journal\\..*\\.tmp");

  /**
   * The name suffix of an unneeded journal file that a replay has emptied to free disk space. Every
   * release removes such files.
   */
  private static final String EMPTIED_SUFFIX = ".spare.tmp";

  /**
   * The name of a marker file. While it exists, the journal's files are removed instead of
   * replayed.
   */
  private static final String SPENT = "journal.spent";

  /**
   * The name of an empty marker file. It states that the files of a spent journal are being set
   * aside, and must not be deleted. Every release removes it with the incomplete journal files.
   */
  private static final String SETTING_ASIDE = "journal.set-aside.tmp";

  /** A new journal file is created only if the disk has free space for this many such files. */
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

  JournalOptions options() {
    return options;
  }

  /**
   * Writes this journal's ID into the checkpoint and sets the journal marker. Must precede the
   * journal's first file.
   *
   * @throws IOException if that fails, so that the journal must not get files yet
   */
  void recordJournalCreation(JournalMarker mark) throws IOException {
    if (checkpointed.isEmpty()) {
      writeCheckpoint(0, 0);
    }
    mark.set();
  }

  /**
   * Creates and preallocates another journal file.
   *
   * @throws IOException if it cannot be created, or would use space that records need
   */
  RingFile createFile() throws IOException {
    if (disk.usableBytes(directory) < (long) SPACE_IN_FILES * options.fileBytes()) {
      throw new IOException("the disk is almost full");
    }
    Path path = directory.resolve(prefix + made++);
    return new RingFile(
        path, disk.openWriteThrough(path, options.fileBytes()), options.fileBytes());
  }

  /**
   * Returns how many files the disk's free space allows to be in use. New records must leave as
   * much space free as a replay may write, so a large journal would make the disk full too early.
   * The result is the usual number when the disk becomes too full for {@link #createFile}.
   */
  long affordableFilesInUse() {
    try {
      long usable = disk.unwatched().usableBytes(directory);
      return usable / ((long) SPACE_IN_FILES * options.fileBytes() / options.spareFiles());
    } catch (IOException e) {
      LOG.debug("The journal keeps its usual size, because the free space is unknown", e);
      return 0;
    }
  }

  /** Deletes a free file. The {@link JournalCheckpoint} must no longer count it. */
  void deleteFile(RingFile file) throws IOException {
    file.close();
    disk.unwatched().delete(file.path);
  }

  /**
   * Writes the {@link JournalCheckpoint} if it has changed. No client waits for this write.
   *
   * @throws NotWrittenException if the disk is full
   */
  void writeCheckpoint(int files, long newestRound) throws IOException {
    JournalCheckpoint now =
        new JournalCheckpoint(journalId, files, options.fileBytes(), newestRound);
    if (!checkpointed.equals(Optional.of(now))) {
      now.write(disk.unwatched(), directory);
      checkpointed = Optional.of(now);
    }
  }

  /** Returns whether the removal of the data directory's journal has begun. */
  static boolean isSpent(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(SPENT)) && !isMarkerOfEarlierJournal(disk, directory);
  }

  /**
   * Returns whether the marker belongs to an earlier journal, and was left here by a copy of the
   * data directory. The marker's first round names its journal. A marker has no round if it was an
   * unwritten or corrupt file, or if release 0.4 created it empty. It then counts as a leftover
   * only if the current journal still has all its files, and is not being set aside.
   */
  private static boolean isMarkerOfEarlierJournal(Disk disk, Path directory) throws IOException {
    JournalCheckpoint current = readCheckpoint(disk, directory);
    long files = listAll(disk, directory).stream().filter(current::describesFile).count();
    if (files == 0) {
      // Whatever remains may be a part of the files whose removal the marker began.
      return false;
    }
    OptionalLong marked = journalIdOfFirstRound(disk, directory.resolve(SPENT));
    if (marked.isPresent()) {
      return marked.getAsLong() != current.journalId();
    }
    return !disk.exists(directory.resolve(SETTING_ASIDE))
        && files + listEmptiedFiles(disk, directory).size() >= current.files();
  }

  /**
   * Returns whether a directory whose journal {@linkplain #isSpent is spent} has rounds that the
   * marker does not vouch for. The marker may then be a leftover, and those rounds may never have
   * been replayed.
   */
  static boolean hasRoundsOfUnmarkedJournal(Disk disk, Path directory) throws IOException {
    Set<Long> journalsWithRounds = new HashSet<>();
    JournalCheckpoint current = readCheckpoint(disk, directory);
    if (current.newestRound() > 0) {
      journalsWithRounds.add(current.journalId());
    }
    for (Path file : listAll(disk, directory)) {
      journalIdOfFirstRound(disk, file).ifPresent(journalsWithRounds::add);
    }
    journalIdOfFirstRound(disk, directory.resolve(SPENT)).ifPresent(journalsWithRounds::remove);
    return !journalsWithRounds.isEmpty();
  }

  /** Durably renames one of the journal's files to the marker, and returns its former path. */
  private static Path markAsSpent(Disk disk, Path directory, List<Path> files) throws IOException {
    Path marked = chooseMarker(disk, readCheckpoint(disk, directory), files);
    disk.rename(marked, directory.resolve(SPENT));
    disk.fsyncDirectory(directory);
    return marked;
  }

  /** Prefers a file of the current journal, and among those one that begins with a round. */
  private static Path chooseMarker(Disk disk, JournalCheckpoint current, List<Path> files)
      throws IOException {
    List<Path> own = files.stream().filter(current::describesFile).toList();
    for (Path file : own) {
      if (journalIdOfFirstRound(disk, file).equals(OptionalLong.of(current.journalId()))) {
        return file;
      }
    }
    return (own.isEmpty() ? files : own).getFirst();
  }

  private static JournalCheckpoint readCheckpoint(Disk disk, Path directory) throws IOException {
    return JournalCheckpoint.read(disk, directory).orElse(JournalCheckpoint.NO_JOURNAL);
  }

  private static OptionalLong journalIdOfFirstRound(Disk disk, Path file) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(JournalRound.HEADER_BYTES);
    try (DiskFile opened = disk.openForRead(file)) {
      opened.read(header, 0);
    }
    return RoundHeader.journalIdAt(header.clear(), 0);
  }

  /**
   * Lists the journal files in a data directory, or none if the journal is already marked as spent.
   */
  static List<Path> listFilesToReplay(Disk disk, Path directory) throws IOException {
    return isSpent(disk, directory) ? List.of() : listAll(disk, directory);
  }

  /**
   * Frees the disk space of journal files that no replay needs. They are renamed and emptied, so
   * that they do not count as missing.
   */
  static void emptyUnneededFiles(Disk disk, Path directory, List<Path> spare) throws IOException {
    for (Path file : spare) {
      disk.rename(file, file.resolveSibling(file.getFileName() + EMPTIED_SUFFIX));
    }
    disk.fsyncDirectory(directory);
    // This includes the files that an interrupted startup has renamed.
    for (Path name : listEmptiedFiles(disk, directory)) {
      try (DiskFile opened = disk.openForAppend(directory.resolve(name))) {
        opened.truncate(0);
        opened.fsync();
      }
    }
  }

  /**
   * Lists the names of the journal files that {@link #emptyUnneededFiles} has emptied to free disk
   * space.
   */
  static List<Path> listEmptiedFiles(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.toString().endsWith(EMPTIED_SUFFIX))
        .toList();
  }

  private static List<Path> listAll(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> NAME.matcher(name.toString()).matches())
        .map(directory::resolve)
        .toList();
  }

  /** Returns the journal ID in a file's name, which all rounds in that file also carry. */
  static long journalId(Path file) {
    Matcher matcher = NAME.matcher(file.getFileName().toString());
    if (!matcher.matches()) {
      throw new IllegalArgumentException(file + " is not a file of a journal");
    }
    return HexFormat.fromHexDigitsToLong(matcher.group(1));
  }

  /** Durably removes all journal files from a data directory, including incomplete files. */
  static void removeAll(Disk disk, Path directory, JournalMarker mark) throws IOException {
    Path spent = directory.resolve(SPENT);
    List<Path> replayed = listFilesToReplay(disk, directory);
    if (!replayed.isEmpty()) {
      // The journal is first marked as spent. Otherwise a crash could leave old entries without the
      // later markers that invalidate them.
      var _ = markAsSpent(disk, directory, replayed);
    }
    List<Path> gone = new ArrayList<>(listAll(disk, directory));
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
    recordRemoval(disk, directory, mark);
    if (disk.exists(spent)) {
      disk.delete(spent);
      disk.fsyncDirectory(directory);
    }
  }

  /**
   * Records in the checkpoint and in the journal marker that there is no journal. A node must start
   * on a full disk, so in that case the checkpoint is deleted instead, and the marker may stay set.
   */
  private static void recordRemoval(Disk disk, Path directory, JournalMarker mark)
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
      LOG.warn(
          "The removal of the journal in {} could not be recorded: {}", directory, e.getMessage());
      disk.delete(checkpoint);
      disk.fsyncDirectory(directory);
    }
  }

  /** Returns whether a crash has interrupted {@link #setAside} before it moved the last file. */
  static boolean isPartlySetAside(Disk disk, Path directory) throws IOException {
    return disk.exists(directory.resolve(SETTING_ASIDE)) && isSpent(disk, directory);
  }

  /**
   * Moves the journal's files into a set-aside folder. The caller must call {@link #removeAll}
   * afterwards.
   */
  static void setAside(Disk disk, Path directory, SetAsideFiles aside) throws IOException {
    List<Path> files = listAll(disk, directory);
    if (files.isEmpty() && !isPartlySetAside(disk, directory)) {
      return;
    }
    aside.createFolderAnd(() -> disk.openForAppend(directory.resolve(SETTING_ASIDE)).close());
    disk.fsyncDirectory(directory);
    // The journal is first marked as spent, so that a crash cannot leave only some of its files to
    // be replayed. The file that serves as the marker therefore moves last.
    Path spent = directory.resolve(SPENT);
    Path marked = isSpent(disk, directory) ? spent : markAsSpent(disk, directory, files);
    for (Path file : files) {
      if (!file.equals(marked)) {
        aside.moveDurably(file, file);
      }
    }
    aside.moveDurably(spent, marked);
    aside.finish();
  }

  /** Durably removes this journal's files. */
  void remove(JournalMarker mark) throws IOException {
    removeAll(disk, directory, mark);
  }

  /** Fsyncs the segments of a closed log, and marks its journal entries as no longer needed. */
  void fsyncSegments(JournalledLog log) throws IOException {
    fsyncSegments(log, disk);
  }

  /**
   * Fsyncs the segments of a closed log when no client waits for that. The calls are not measured,
   * so a slow disk does not count as hung.
   */
  void fsyncInBackground(JournalledLog log) throws IOException {
    fsyncSegments(log, disk.unwatched());
  }

  private void fsyncSegments(JournalledLog log, Disk disk) throws IOException {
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
    log.markFsynced(newest);
  }
}
