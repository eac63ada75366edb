package io.barnabas.log;

import io.barnabas.log.directory.BrokerEpochs;
import io.barnabas.log.directory.DamagedFolders;
import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.journal.JournalReplay;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the startup of a data directory whose journal is corrupt, or that contains a mix of two
 * copies of the directory.
 */
record UntrustedFiles(WatchedDisk disk, Path path, DirectoryFiles files, ReservedSpace reserve) {
  private static final Logger LOG = LoggerFactory.getLogger(UntrustedFiles.class);
  private static final String CORRUPT_JOURNAL =
      "The journal was corrupt. Recovery has replayed what it could read.";
  private static final String MIXED_JOURNAL =
      "The data directory was copied over another one. Recovery has replayed only what belongs to"
          + " its segments.";
  private static final String REST_OF_JOURNAL =
      "The node stopped while it was setting aside a journal that was corrupt, or left over from a"
          + " copy. These are the remaining files.";
  private static final String MIXED =
      "{} has files of two copies of a data directory. Leftovers are set aside, and its replicas"
          + " do not count as complete. Next time copy into an empty directory, or with"
          + " 'rsync --delete'";

  /**
   * If the journal is corrupt or the directory is mixed, records that any log may lack records, and
   * sets aside the journal and leftover segments that recovery must not use. The evidence of a
   * mixed directory is removed last, so that an interrupted startup repeats these steps. Also
   * finishes setting aside a journal if a crash has interrupted that.
   */
  void setAsideAfter(JournalReplay.Outcome replay, DamagedFolders damaged) throws IOException {
    if (replay.isMixed() || !replay.isWhole()) {
      reserve.writeUsingReserveIfFull(files.deferredFsyncTopics()::markAllTopicsAffected);
    }
    if (replay.isMixed()) {
      LOG.warn(MIXED, path);
      new LeftoverSegments(disk, files, damaged).setAsideLeftovers();
      JournalReplay.setAside(disk, path, damaged.forJournal(MIXED_JOURNAL));
      BrokerEpochs.deleteCleanShutdownMarker(disk, path);
    } else if (!replay.isWhole()) {
      JournalReplay.setAside(disk, path, damaged.forJournal(CORRUPT_JOURNAL));
    } else if (JournalReplay.isPartlySetAside(disk, path)) {
      JournalReplay.setAside(disk, path, damaged.forJournal(REST_OF_JOURNAL));
    }
  }
}
