package io.barnabas.log.journal;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Identifies the journal files that belong to a data directory's segments.
 *
 * <p>A copy that does not delete, such as {@code cp -a}, {@code tar -x} or plain {@code rsync},
 * leaves the target's journal files and clean shutdown marker beside the new segments. Replaying
 * that journal would write old batches over newer ones, so the existence of these files proves
 * nothing. Only the files that such a copy replaces describe the segments: the {@link
 * JournalCheckpoint} and the {@link JournalMarker}.
 *
 * @param files the files to replay, which are none if the segments need no journal
 * @param checkpoint the minimum that these files must contain
 * @param isUnproven whether the files may still be left over from another copy
 * @param isMixed whether the directory has, or may have, files of two copies
 */
record FoundJournal(
    List<Path> files, Optional<JournalCheckpoint> checkpoint, boolean isUnproven, boolean isMixed) {
  private static final String CLEAN_STOP = ".kafka_cleanshutdown";

  /**
   * Determines which journal files in a data directory must be replayed, without changing anything.
   */
  static FoundJournal findIn(Disk disk, Path directory, JournalMarker.State mark)
      throws IOException {
    if (JournalFiles.isSpent(disk, directory)) {
      return withoutFiles(JournalFiles.hasRoundsOfUnmarkedJournal(disk, directory));
    }
    // The checkpoint is read first, so that a running node's files contain everything that it
    // names.
    Optional<JournalCheckpoint> checkpoint = JournalCheckpoint.read(disk, directory);
    List<Path> all = JournalFiles.listFilesToReplay(disk, directory);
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
            .map(found -> all.stream().filter(found::describesFile).toList())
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
   * Returns this result adjusted for a data directory that is known to mix two copies. If the
   * journal has more files than its checkpoint counts, they may be left from a later state of the
   * same journal.
   */
  FoundJournal inMixedDirectory() {
    boolean hasMoreFiles = checkpoint.filter(found -> files.size() > found.files()).isPresent();
    return new FoundJournal(files, checkpoint, isUnproven || hasMoreFiles, /* isMixed= */ true);
  }

  /**
   * Returns whether the checkpoint is older than the only journal, because a release without
   * checkpoints wrote that journal after a downgrade. A copy would have brought the files that the
   * checkpoint names, or a clear marker.
   */
  private static boolean isOutdated(
      JournalCheckpoint checkpoint, Path file, JournalMarker.State mark) {
    return checkpoint.equals(JournalCheckpoint.NO_JOURNAL)
        ? mark == JournalMarker.State.SET
        : checkpoint.files() > 0 && !checkpoint.describesFile(file);
  }

  /**
   * Returns whether the checkpoint names another journal that had no files yet. The existing
   * journal may then come from a release without checkpoints, or be left over from a copy.
   */
  private static boolean mayBeOutdated(
      JournalCheckpoint checkpoint, Path file, JournalMarker.State mark) {
    return mark == JournalMarker.State.SET
        && !checkpoint.equals(JournalCheckpoint.NO_JOURNAL)
        && checkpoint.files() == 0
        && !checkpoint.describesFile(file);
  }
}
