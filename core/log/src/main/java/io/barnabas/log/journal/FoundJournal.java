package io.barnabas.log.journal;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The journal that belongs to a directory's segments.
 *
 * <p>A copy that does not delete, such as {@code cp -a}, {@code tar -x} or plain {@code rsync},
 * leaves the target's journal files and clean stop marker beside the new segments. Replaying that
 * journal would write old batches over newer ones. So their existence proves nothing. Only the
 * files that the copy replaces describe the segments: the {@link JournalCheckpoint} and the {@link
 * JournalMarker}.
 *
 * @param files the files to replay; none if the segments need no journal
 * @param checkpoint what these files must have at least
 * @param isUnproven whether the files may be left from another copy all the same
 * @param isMixed whether the directory has files of two copies, or may have
 */
record FoundJournal(
    List<Path> files, Optional<JournalCheckpoint> checkpoint, boolean isUnproven, boolean isMixed) {
  private static final String CLEAN_STOP = ".kafka_cleanshutdown";

  /** Looks at a directory, and changes nothing. */
  static FoundJournal in(Disk disk, Path directory, JournalMarker.State mark) throws IOException {
    if (JournalFiles.isSpent(disk, directory)) {
      return withoutFiles(/* isMixed= */ false);
    }
    // Before the files, so that those of a running node have all that it names.
    Optional<JournalCheckpoint> checkpoint = JournalCheckpoint.read(disk, directory);
    List<Path> all = JournalFiles.in(disk, directory);
    boolean hasCleanStop = disk.exists(directory.resolve(CLEAN_STOP));
    if (hasCleanStop && (all.isEmpty() || mark == JournalMarker.State.CLEAR)) {
      return withoutFiles(!all.isEmpty());
    }
    boolean isOneJournal = all.stream().map(JournalFiles::journalId).distinct().count() == 1;
    if (isOneJournal && !hasCleanStop) {
      if (checkpoint.filter(found -> mayBeOutdated(found, all.getFirst(), mark)).isPresent()) {
        return new FoundJournal(all, Optional.empty(), /* isUnproven= */ true, /* isMixed= */ true);
      }
      checkpoint = checkpoint.filter(found -> !isOutdated(found, all.getFirst(), mark));
    }
    List<Path> files =
        checkpoint
            .map(found -> all.stream().filter(found::names).toList())
            .orElse(isOneJournal ? all : List.of());
    boolean isUnproven =
        !files.isEmpty()
            && (mark == JournalMarker.State.CLEAR
                || (mark == JournalMarker.State.UNKNOWN && hasCleanStop));
    return new FoundJournal(
        files, checkpoint, isUnproven, files.size() < all.size() || hasCleanStop || isUnproven);
  }

  private static FoundJournal withoutFiles(boolean isMixed) {
    return new FoundJournal(List.of(), Optional.empty(), /* isUnproven= */ false, isMixed);
  }

  /**
   * The same journal in a directory that is known to be mixed. If it has more files than its
   * checkpoint counts, they may be left from a later state of this very journal.
   */
  FoundJournal inMixedDirectory() {
    boolean hasMoreFiles = checkpoint.filter(found -> files.size() > found.files()).isPresent();
    return new FoundJournal(files, checkpoint, isUnproven || hasMoreFiles, /* isMixed= */ true);
  }

  /**
   * Whether a release without checkpoints has written the only journal after a downgrade. A copy
   * would have brought the files that the checkpoint names, or a mark that is clear.
   */
  private static boolean isOutdated(
      JournalCheckpoint checkpoint, Path file, JournalMarker.State mark) {
    return checkpoint.equals(JournalCheckpoint.NO_JOURNAL)
        ? mark == JournalMarker.State.SET
        : checkpoint.files() > 0 && !checkpoint.names(file);
  }

  /**
   * Whether the checkpoint names another journal that had no files yet. A release without
   * checkpoints may have written the only journal since, or a copy may have left it.
   */
  private static boolean mayBeOutdated(
      JournalCheckpoint checkpoint, Path file, JournalMarker.State mark) {
    return mark == JournalMarker.State.SET
        && !checkpoint.equals(JournalCheckpoint.NO_JOURNAL)
        && checkpoint.files() == 0
        && !checkpoint.names(file);
  }
}
