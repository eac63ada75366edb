package io.barnabas.log;

import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.journal.JournalledLog;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.Randomness;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * Renames and removes the folders of logs that are not open, and removes those logs from the data
 * directory's journal and checkpoints. Thread-safe, but calls about the same partition must not
 * overlap.
 */
final class ClosedFolders {
  private static final String DELETED = "-delete";

  private final DirectoryServices directory;
  private final LogRecovery recovery;
  private final DirectoryFiles files;

  /** The logs that have moved to another data directory, but still have checkpoint entries here. */
  private final Map<TopicIdPartition, MovedOut> movedOut = new ConcurrentHashMap<>();

  /** A log's offsets at the time when it left this data directory. */
  private record MovedOut(long startOffset, long highWatermark) {}

  ClosedFolders(DirectoryServices directory, LogRecovery recovery) {
    this.directory = directory;
    this.recovery = recovery;
    files = directory.files();
  }

  /**
   * Returns a unique path ending in {@code -delete} for a partition's folder. A folder with such a
   * name is removed, at the latest during the next startup.
   */
  Path newDeletionPath(TopicIdPartition id) {
    return files.folders().withSuffix(files.folders().folderOf(id), "." + randomUuid() + DELETED);
  }

  /**
   * Returns whether this data directory has the partition's folder. If {@code partition.metadata}
   * is missing, a checkpoint entry with the topic ID identifies the folder instead.
   */
  boolean hasFolder(TopicIdPartition id) throws IOException {
    Path folder = files.folders().folderOf(id);
    return files.offsetCheckpoints().hasEntryById(id)
        ? files.folders().mayBelongTo(folder, id.topicId())
        : files.folders().belongsTo(folder, id);
  }

  /**
   * Renames a partition's folder, and removes the partition from the journal and the checkpoints.
   * Returns false if the folder does not exist.
   */
  boolean renameAndForget(TopicIdPartition id, Path name) throws IOException {
    Path folder = files.folders().folderOf(id);
    if (!hasFolder(id)) {
      return false;
    }
    renameAndForget(id, folder, name);
    return true;
  }

  void renameAndForget(TopicIdPartition id, Path folder, Path name) throws IOException {
    renameDurably(folder, name);
    JournalledLog gone = recovery.journalStateOf(id, folder);
    directory.journal().markFsynced(gone, gone.newestEntry());
    // Invalidates the journal entries. Another topic may get this folder name and then lose its
    // partition.metadata, and a replay must not write these records there.
    directory.journal().invalidateEntries(gone, Long.MAX_VALUE, 0);
    directory.journal().close(gone);
    removeFromCheckpoints(id);
  }

  /**
   * Announces that a log has moved to another data directory, so that {@link
   * #removeFromCheckpoints} keeps its entry by topic ID and its high watermark. While the cluster
   * metadata still names this directory, they are the only evidence of the log if the other
   * directory is lost.
   */
  void markMovedOut(TopicIdPartition id, long startOffset, long highWatermark) {
    movedOut.put(id, new MovedOut(startOffset, highWatermark));
  }

  /** Returns the logs whose evidence {@link #markMovedOut} still keeps. */
  List<TopicIdPartition> movedOut() {
    return List.copyOf(movedOut.keySet());
  }

  /**
   * Removes the evidence of a log that has moved out. If a log of that name is here again, the
   * entries are its own, and stay.
   */
  void forgetMovedOut(TopicIdPartition id) throws IOException {
    boolean isHere =
        files.disk().exists(files.folders().folderOf(id))
            || files.disk().exists(files.folders().futureFolderOf(id));
    if (movedOut.remove(id) != null && !isHere) {
      removeFromCheckpoints(id);
    }
  }

  /**
   * Renames a folder durably. Undoes the rename if too many files are open to fsync the data
   * directory.
   */
  void renameDurably(Path from, Path to) throws IOException {
    files.disk().rename(from, to);
    try {
      files.disk().fsyncDirectory(directory.path());
    } catch (TooManyFilesException e) {
      files.disk().rename(to, from);
      throw e;
    }
  }

  /**
   * Removes a deleted or moved log from the checkpoints in memory. The housekeeper later rewrites
   * the files once for all removed logs, when the disk has space. They are also rewritten before a
   * new log with the same name is created.
   */
  void removeFromCheckpoints(TopicIdPartition id) {
    removeAllEntries(id);
    MovedOut kept = movedOut.get(id);
    if (kept != null) {
      files.offsetCheckpoints().putEntryById(id, kept.startOffset());
      files.watermarks().put(id, kept.highWatermark());
      directory.scheduleCheckpoint();
    }
  }

  /** Removes a log from the checkpoints in memory, even if it has moved out. */
  void removeAllEntries(TopicIdPartition id) {
    files.offsetCheckpoints().removeEntries(id);
    files.watermarks().removePartition(id.topicPartition());
    files.cleanerCheckpoint().removePartition(id.topicPartition());
  }

  /**
   * Deletes a renamed folder with its files, and reports the outcome as a background task. The
   * housekeeper retries if too many files are open.
   */
  void deleteRenamedFolder(Path deleted) throws IOException {
    try {
      files.folders().remove(deleted);
      deletionTaskStatus().succeeded(deleted.toString());
    } catch (TooManyFilesException e) {
      deletionTaskStatus().failed(deleted.toString(), String.valueOf(e.getMessage()));
      throw e;
    }
  }

  TaskStatus deletionTaskStatus() {
    return directory.world().tasks().of(LogDeclarations.REPLICA_DELETIONS);
  }

  /** Renames a closed partition's folder to a stray name, and keeps its files for the operator. */
  void setAsideAsStray(StoredPartition stored) throws IOException {
    renameDurably(stored.folder(), files.folders().strayPath(stored.folder(), randomUuid()));
    files.offsetCheckpoints().removeEntryById(stored.id());
  }

  /**
   * Renames a closed partition's folder to the name of an obsolete stray, which the node deletes
   * once the metadata allows that.
   */
  void setAsideAsObsolete(StoredPartition stored) throws IOException {
    renameDurably(
        stored.folder(), files.folders().obsoleteStrayPath(stored.folder(), randomUuid()));
    files.offsetCheckpoints().removeEntryById(stored.id());
  }

  /**
   * Renames a stray folder for deletion, and schedules the removal of its files. After a crash, the
   * next startup finishes the deletion.
   */
  void deleteStray(StoredPartition stray) throws IOException {
    Path gone = newDeletionPath(stray.id());
    // The operator may have deleted the folder already.
    if (files.disk().exists(stray.folder())) {
      renameDurably(stray.folder(), gone);
      directory.schedule(0, () -> deleteRenamedFolder(gone));
    }
  }

  /** Removes the folders that were renamed for deletion before this startup. */
  void removeDeletedFolders() throws IOException {
    for (Path name : files.disk().list(directory.path())) {
      if (name.toString().endsWith(DELETED)) {
        deleteRenamedFolder(directory.path().resolve(name));
      }
    }
  }

  private Uuid randomUuid() {
    Randomness random = directory.world().randomness();
    return new Uuid(random.nextLong(), random.nextLong());
  }
}
