package io.barnabas.log;

import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.journal.JournalledLog;
import io.barnabas.world.Randomness;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Renames and removes the folders of logs that are not open, and makes the directory's journal and
 * checkpoints forget them. Thread-safe, except for two calls about one partition at a time.
 */
final class ClosedFolders {
  private static final String DELETED = "-delete";

  private final DirectoryServices directory;
  private final LogRecovery recovery;
  private final DirectoryFiles files;

  ClosedFolders(DirectoryServices directory, LogRecovery recovery) {
    this.directory = directory;
    this.recovery = recovery;
    files = directory.files();
  }

  /** A new name under which a partition's folder is removed, at the latest by the next start. */
  Path deletedName(TopicIdPartition id) {
    return files.folders().renamed(files.folders().of(id), "." + drawn() + DELETED);
  }

  /** Whether a partition has files here. A checkpoint can stand in for its partition.metadata. */
  boolean has(TopicIdPartition id) throws IOException {
    Path folder = files.folders().of(id);
    return files.bounds().has(id)
        ? files.folders().mayBeOf(folder, id.topicId())
        : files.folders().isOf(folder, id);
  }

  /** Gives a partition's folder another name; whether it was there. */
  boolean takeAway(TopicIdPartition id, Path name) throws IOException {
    Path folder = files.folders().of(id);
    if (!has(id)) {
      return false;
    }
    takeAway(id, folder, name);
    return true;
  }

  void takeAway(TopicIdPartition id, Path folder, Path name) throws IOException {
    rename(folder, name);
    JournalledLog gone = recovery.journalled(id, folder);
    directory.journal().fsynced(gone, gone.newestEntry());
    // The next folder of this name may be another topic's, and lose the file that says so.
    directory.journal().forget(gone, Long.MAX_VALUE, 0);
    directory.journal().close(gone);
    forget(id);
  }

  /** Durably, or not at all if no file can be opened for that. */
  void rename(Path from, Path to) throws IOException {
    files.disk().rename(from, to);
    try {
      files.disk().fsyncDirectory(directory.path());
    } catch (TooManyFilesException e) {
      files.disk().rename(to, from);
      throw e;
    }
  }

  /**
   * Forgets a log that has left. The housekeeper writes the files that name it, for all that are
   * gone by then, and when there is space; or they are written before a log of that name is made.
   */
  void forget(TopicIdPartition id) {
    files.bounds().forget(id);
    files.watermarks().forget(id.topicPartition());
    files.cleaned().forget(id.topicPartition());
  }

  /** The housekeeper repeats this if it fails for lack of files. */
  void remove(Path deleted) throws IOException {
    try {
      files.folders().remove(deleted);
      deletions().succeeded(deleted.toString());
    } catch (TooManyFilesException e) {
      deletions().failed(deleted.toString(), String.valueOf(e.getMessage()));
      throw e;
    }
  }

  TaskStatus deletions() {
    return directory.world().tasks().of(BackgroundTask.REPLICA_DELETIONS);
  }

  /** As {@link LogDirectory#setAside}. */
  void setAside(StoredPartition stored) throws IOException {
    rename(stored.folder(), files.folders().aside(stored.folder(), drawn()));
    files.bounds().disown(stored.id());
  }

  /** As {@link LogDirectory#setAsideAsObsolete}. */
  void setAsideAsObsolete(StoredPartition stored) throws IOException {
    rename(stored.folder(), files.folders().asideAsObsolete(stored.folder(), drawn()));
    files.bounds().disown(stored.id());
  }

  /** As {@link LogDirectory#deleteStray}. After the rename, a restart finishes the deletion. */
  void deleteStray(StoredPartition stray) throws IOException {
    Path gone = deletedName(stray.id());
    // The operator may have deleted it.
    if (files.disk().exists(stray.folder())) {
      rename(stray.folder(), gone);
      directory.later(0, () -> remove(gone));
    }
  }

  /** Removes the folders that were deleted before the directory was opened. */
  void removeDeletedFolders() throws IOException {
    for (Path name : files.disk().list(directory.path())) {
      if (name.toString().endsWith(DELETED)) {
        remove(directory.path().resolve(name));
      }
    }
  }

  private Uuid drawn() {
    Randomness random = directory.world().randomness();
    return new Uuid(random.nextLong(), random.nextLong());
  }
}
