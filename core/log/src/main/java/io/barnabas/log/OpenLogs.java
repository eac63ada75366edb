package io.barnabas.log;

import io.barnabas.log.directory.CheckpointedLog;
import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.recovery.BatchSource;
import io.barnabas.log.recovery.KnownBatches;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open logs of a data directory, with the operations that open, close and delete them.
 * Thread-safe.
 *
 * <p>An I/O error in these operations fails the data directory, because they are not retried.
 * Otherwise the node would lead a partition that it does not serve, or leftover files would block a
 * new topic of the same name.
 */
final class OpenLogs {
  private static final Logger LOG = LoggerFactory.getLogger(OpenLogs.class);

  /** The delay before a deletion is retried after too many files were open. */
  private static final long RETRY_MS = 1_000;

  /**
   * The number of lock stripes for opening logs. It exceeds the number of logs that are opened at a
   * time, so that they rarely share a lock.
   */
  private static final int OPEN_LOCK_STRIPES = 64;

  /**
   * The minimum delay before a new log is checkpointed, after which a loss of its folder is
   * noticed. A checkpoint lists all logs, so each open log adds a millisecond, up to {@link
   * #MAX_NEW_LOG_CHECKPOINT_DELAY_MS}.
   */
  private static final long MIN_NEW_LOG_CHECKPOINT_DELAY_MS = 100;

  private static final long MAX_NEW_LOG_CHECKPOINT_DELAY_MS = 5_000;

  private final DirectoryServices directory;
  private final Scrubber scrubber;
  private final LogRecovery recovery;
  private final DirectoryFiles files;
  private final ClosedFolders folders;
  private final Map<TopicIdPartition, PartitionLog> logs = new ConcurrentHashMap<>();

  /**
   * Threads that open logs hold the read lock. All other changes to the set of logs hold the write
   * lock.
   */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  /** Locks striped by partition name, so that only one thread at a time opens a given partition. */
  private final List<ReentrantLock> opening =
      Stream.generate(ReentrantLock::new).limit(OPEN_LOCK_STRIPES).toList();

  /**
   * Whether the data directory has been closed, so that no log may be opened. Written under the
   * write lock.
   */
  private boolean closed;

  /**
   * Creates an empty set of open logs.
   *
   * @param scrubber verifies the checksums of the open logs in the background
   */
  OpenLogs(DirectoryServices directory, Scrubber scrubber, LogRecovery recovery) {
    this.recovery = recovery;
    this.directory = directory;
    this.scrubber = scrubber;
    files = directory.files();
    folders = new ClosedFolders(directory, recovery);
  }

  /**
   * Returns the operations on the folders of closed logs, which need none of this class's locks.
   */
  ClosedFolders folders() {
    return folders;
  }

  /** Returns a live, unmodifiable view of the open logs. */
  Collection<PartitionLog> all() {
    return Collections.unmodifiableCollection(logs.values());
  }

  /** Returns a live view of the open logs' components, for the cleaner. */
  Iterable<LogParts> parts() {
    return () -> logs.values().stream().map(PartitionLog::parts).iterator();
  }

  /**
   * Returns a live view of the open logs for writing checkpoints. Each iteration sees the logs that
   * are open at that moment.
   */
  Iterable<CheckpointedLog> checkpointedLogs() {
    return () ->
        logs.values().stream().<CheckpointedLog>map(log -> log.parts().flushes()).iterator();
  }

  /**
   * Returns the IDs of the open logs' topics whose {@code flush.messages} is not 1. They may lose
   * acknowledged records in a crash.
   */
  Set<Uuid> deferredFsyncTopics() {
    return logs.values().stream()
        .filter(log -> log.config().flushMessages() != 1)
        .map(log -> log.id().topicId())
        .collect(Collectors.toSet());
  }

  private interface Work<T> {
    T run() throws IOException;
  }

  private <T> T runUnderWriteLock(Work<T> work) throws IOException {
    return runUnderLock(lock.writeLock(), work);
  }

  private <T> T runUnderLock(Lock held, Work<T> work) throws IOException {
    held.lock();
    try {
      return work.run();
    } catch (NotWrittenException | CorruptLogException | ForeignFilesException e) {
      throw e;
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(directory.path(), e);
    } catch (IOException e) {
      throw directory.fail(e);
    } finally {
      held.unlock();
    }
  }

  /**
   * Runs work that opens a log while holding a lock. A full disk causes a {@code
   * KafkaStorageException}, after which the caller may retry. Other I/O errors fail the data
   * directory.
   */
  private <T> T runOpenUnderLock(TopicIdPartition id, Lock held, Work<T> opening)
      throws IOException {
    try {
      return runUnderLock(held, opening);
    } catch (NotWrittenException e) {
      throw new KafkaStorageException("There is no disk space to open " + id, e);
    }
  }

  /**
   * Returns a partition's log if it is open, and otherwise recovers or creates it. An unusable open
   * log is reloaded if its tail is to be fetched again.
   */
  PartitionLog openOrCreate(TopicIdPartition id, LogConfig config, Opening asked)
      throws IOException {
    // The lock is chosen by topic name and partition, because these determine the folder.
    Lock its = opening.get(Math.floorMod(id.topicPartition().hashCode(), OPEN_LOCK_STRIPES));
    its.lock();
    try {
      return runOpenUnderLock(
          id,
          lock.readLock(),
          () -> {
            PartitionLog open = logs.get(id);
            if (open != null && !open.isUsable() && asked.tail() == Opening.Tail.REFETCH) {
              close(id);
              open = null;
            }
            return open == null
                ? addToScrubber(open(files.folders().folderOf(id), id, config, asked, false))
                : open;
          });
    } finally {
      its.unlock();
    }
  }

  /**
   * Opens or creates a partition's future log, the copy that a move between data directories
   * writes.
   */
  PartitionLog openFutureLog(TopicIdPartition id, LogConfig config) throws IOException {
    return runOpenUnderLock(
        id,
        lock.writeLock(),
        () -> {
          if (files.disk().exists(files.folders().folderOf(id))) {
            throw new ForeignFilesException(
                files.folders().folderOf(id) + " already exists, so the log cannot move there");
          }
          PartitionLog open = logs.get(id);
          if (files.offsetCheckpoints().hasEntryById(id) && !hasFutureLog(id)) {
            // The log is moving back, and its copy begins empty.
            folders.removeAllEntries(id);
          }
          return open == null
              ? open(files.folders().futureFolderOf(id), id, config, Opening.STANDALONE, false)
              : open;
        });
  }

  /**
   * Fsyncs and closes a partition's future log, and durably renames its folder to the partition's
   * name.
   */
  void promoteFutureLog(TopicIdPartition id) throws IOException {
    runUnderWriteLock(() -> {
      PartitionLog log = Objects.requireNonNull(logs.get(id), "an open copy");
      if (!LogCloser.close(log)) {
        logs.remove(id);
        throw new KafkaStorageException("The copy of " + id + " could not be fsynced");
      }
      // With these checkpoints the log is reopened without a scan, and keeps the high watermark
      // that clients have seen.
      files.watermarks().write(List.of(log.parts().flushes()));
      directory.checkpoint();
      logs.remove(id);
      recovery.invalidateJournalEntries(id, files.folders().folderOf(id));
      folders.renameDurably(files.folders().futureFolderOf(id), files.folders().folderOf(id));
      return log;
    });
  }

  boolean hasFutureLog(TopicIdPartition id) throws IOException {
    return files.disk().exists(files.folders().futureFolderOf(id));
  }

  /**
   * Deletes the future log of a partition whose own log belongs in this directory now. The two
   * share their checkpoint entries, which stay.
   */
  void deleteSupersededFutureLog(TopicIdPartition id) throws IOException {
    runUnderWriteLock(() -> {
      Path folder = files.folders().futureFolderOf(id);
      Path gone = folders.newDeletionPath(id);
      if (files.disk().exists(folder)) {
        // The partition's own log is not open yet, so an open log is the future log.
        close(id);
        folders.renameDurably(folder, gone);
        directory.schedule(0, () -> files.folders().remove(gone));
      }
      return gone;
    });
  }

  /** Closes and deletes a partition's future log, if there is one. */
  void deleteFutureLog(TopicIdPartition id) throws IOException {
    runUnderWriteLock(() -> {
      Path folder = files.folders().futureFolderOf(id);
      Path gone = folders.newDeletionPath(id);
      if (files.disk().exists(folder)) {
        close(id);
        folders.renameAndForget(id, folder, gone);
        directory.schedule(0, () -> files.folders().remove(gone));
      }
      return gone;
    });
  }

  /**
   * Removes the future logs and empty partition folders whose creation was interrupted before they
   * got a {@code partition.metadata} file.
   */
  void removeUnfinishedFolders() throws IOException {
    runUnderWriteLock(() -> {
      // An empty folder that a checkpoint names has lost its log. It stays, so that its replica
      // reports the loss.
      Set<TopicPartition> known = files.offsetCheckpoints().partitions();
      files.folders().listPartitionsByName().stream()
          .filter(partition -> !known.contains(partition))
          .forEach(files.folders()::removeIfUnfinished);
      List<Path> unusable = files.folders().listUnusableFutureFolders();
      for (Path folder : unusable) {
        LOG.info("{} does not name the partition that it copies, and is removed", folder);
        files.folders().remove(folder);
      }
      return unusable;
    });
  }

  private PartitionLog addToScrubber(PartitionLog log) {
    scrubber.add(log);
    return log;
  }

  /** Closes a log if it is open, and loads it again without creating it or truncating its tail. */
  PartitionLog reopen(TopicIdPartition id, LogConfig config, int leaderEpoch, boolean readAll)
      throws IOException {
    runUnderWriteLock(() -> close(id));
    checkFolder(id);
    Opening strict = new Opening(Opening.Tail.KEEP, leaderEpoch, Reliance.SHARED, true);
    return runOpenUnderLock(
        id,
        lock.readLock(),
        () -> addToScrubber(open(files.folders().folderOf(id), id, config, strict, readAll)));
  }

  /** Throws a {@code CorruptLogException} if the partition's folder is gone. */
  void checkFolder(TopicIdPartition id) throws IOException {
    Path folder = files.folders().folderOf(id);
    if (!runOpenUnderLock(
        id, lock.readLock(), () -> files.folders().mayBelongTo(folder, id.topicId()))) {
      throw recovery.missingFolderException(folder, id);
    }
  }

  /** Closes a damaged log, checkpoints its high watermark, and returns a repair for it. */
  LogRepair beginRepair(
      TopicIdPartition id,
      LogConfig config,
      int leaderEpoch,
      OffsetRange suspect,
      long minEndOffset)
      throws IOException {
    return runOpenUnderLock(
        id,
        lock.writeLock(),
        () -> {
          checkUsable();
          KnownBatches known =
              recovery.knownBatches(id, leaderEpoch, config.isCompacted(), find(id));
          Optional<PartitionLog> open = find(id);
          close(id);
          if (open.isPresent()) {
            recovery.checkpointHighWatermark(open.get());
          }
          return recovery.beginRepair(
              files.folders().folderOf(id), id, known, suspect, minEndOffset);
        });
  }

  /** Rewrites a damaged log with the result of its repair, checkpoints it, and opens it. */
  PartitionLog finishRepair(
      TopicIdPartition id, LogConfig config, LogRepair repair, boolean isLossAccepted)
      throws IOException {
    return runOpenUnderLock(
        id,
        lock.readLock(),
        () -> {
          checkUsable();
          recovery.finishRepair(id, repair, isLossAccepted);
          directory.checkpoint();
          return addToScrubber(
              open(files.folders().folderOf(id), id, config, Opening.STANDALONE, false));
        });
  }

  /**
   * Returns a source of a log's readable batches for the repair of another replica, or empty if the
   * log has no files here. A replica that is not in sync also offers its set-aside folder.
   */
  Optional<BatchSource> repairSourceOf(TopicIdPartition id, int leaderEpoch, boolean isInSync)
      throws IOException {
    checkUsable();
    Optional<BatchSource> setAside =
        isInSync ? Optional.empty() : recovery.setAsideRepairSourceOf(id, leaderEpoch);
    if (!folders.hasFolder(id)) {
      return setAside;
    }
    BatchSource live = recovery.repairSourceOf(id, leaderEpoch, find(id));
    return Optional.of(setAside.map(live::orElse).orElse(live));
  }

  Optional<PartitionLog> find(TopicIdPartition id) {
    return Optional.ofNullable(logs.get(id));
  }

  /**
   * Returns the offset up to which a log has had records, according to the checkpoints or the open
   * log. Returns 0 if neither exists.
   */
  long knownEndOffset(TopicIdPartition id) {
    long checkpointed =
        files.offsetCheckpoints().hasEntryById(id)
            ? recovery.checkpointedOffsetsOf(id).endOffset()
            : 0;
    return Math.max(checkpointed, find(id).map(log -> log.view().logEndOffset()).orElse(0L));
  }

  private void checkUsable() {
    if (closed || directory.failure().isPresent()) {
      throw new KafkaStorageException("The data directory " + directory.path() + " is not usable");
    }
  }

  private PartitionLog open(
      Path folder, TopicIdPartition id, LogConfig config, Opening asked, boolean readAll)
      throws IOException {
    checkUsable();
    PartitionLog log = recovery.load(folder, id, config, asked, readAll);
    logs.put(id, log);
    if (!files.offsetCheckpoints().hasEntryById(id)
        || log.checkpointedStartOffset() < log.view().logStartOffset()) {
      directory.checkpointNewLogs(
          Math.min(MIN_NEW_LOG_CHECKPOINT_DELAY_MS + logs.size(), MAX_NEW_LOG_CHECKPOINT_DELAY_MS));
    }
    return log;
  }

  /** Closes a partition's log, renames its folder, and schedules the deletion of its files. */
  void delete(TopicIdPartition id) throws IOException {
    runUnderWriteLock(() -> {
      PartitionLog log = logs.get(id);
      long delayMs = log == null ? 0 : log.config().fileDeleteDelayMs();
      close(id);
      return deleteClosed(id, delayMs);
    });
  }

  /** Deletes a log whose copy in another data directory has replaced it, but keeps evidence. */
  void deleteMovedOut(PartitionLog log) throws IOException {
    long highWatermark = log.highWatermark().orElse(files.watermarks().highWatermarkOf(log.id()));
    folders.markMovedOut(log.id(), log.view().logStartOffset(), highWatermark);
    delete(log.id());
  }

  /** Removes the checkpoint entries of those moved logs that match the predicate. */
  void forgetMovedOut(Predicate<TopicIdPartition> which) throws IOException {
    for (TopicIdPartition id : folders.movedOut()) {
      if (which.test(id)) {
        runUnderWriteLock(() -> {
          folders.forgetMovedOut(id);
          return id;
        });
      }
    }
  }

  /**
   * Renames a closed log's folder, and schedules the deletion of its files. If too many files are
   * open, schedules a retry and returns false, because the caller does not retry.
   */
  private boolean deleteClosed(TopicIdPartition id, long delayMs) throws IOException {
    String subject = files.folders().folderOf(id).toString();
    try {
      Path gone = folders.newDeletionPath(id);
      if (folders.renameAndForget(id, gone)) {
        directory.schedule(delayMs, () -> folders.deleteRenamedFolder(gone));
        if (logs.keySet().stream().noneMatch(other -> other.topicId().equals(id.topicId()))) {
          files.deferredFsyncTopics().removeTopic(id.topicId());
        }
      } else {
        files.folders().removeIfUnfinished(id.topicPartition());
        if (files.offsetCheckpoints().hasEntryById(id)
            && !files.disk().exists(files.folders().futureFolderOf(id))) {
          folders.removeFromCheckpoints(id);
        }
      }
      folders.deletionTaskStatus().succeeded(subject);
      return true;
    } catch (TooManyFilesException e) {
      folders.deletionTaskStatus().failed(subject, String.valueOf(e.getMessage()));
      LOG.warn("{} is deleted later: {}", id, e.getMessage());
      directory.schedule(
          RETRY_MS, () -> runUnderWriteLock(() -> deleteUnlessReopened(id, delayMs)));
      return false;
    }
  }

  private boolean deleteUnlessReopened(TopicIdPartition id, long delayMs) throws IOException {
    if (logs.containsKey(id)) {
      folders.deletionTaskStatus().markNotDue(files.folders().folderOf(id).toString());
      return false;
    }
    return deleteClosed(id, delayMs);
  }

  /**
   * Closes a corrupt log and renames its folder to a set-aside folder. Returns the new path, or
   * empty if the log had no folder.
   */
  Optional<Path> setCorruptAside(TopicIdPartition id, String reason) throws IOException {
    return runOpenUnderLock(
        id,
        lock.writeLock(),
        () -> {
          close(id);
          Path damaged = directory.setAsideFolders().unusedFolderPath(id);
          Path folder = files.folders().folderOf(id);
          if (!files.folders().mayBelongTo(folder, id.topicId())) {
            folders.removeFromCheckpoints(id);
            return Optional.empty();
          }
          folders.renameAndForget(id, folder, damaged);
          directory.setAsideFolders().registerRenamedFolder(damaged, reason);
          return Optional.of(damaged);
        });
  }

  /** Closes a log without an fsync, and returns whether it was open. */
  private boolean close(TopicIdPartition id) {
    PartitionLog log = logs.remove(id);
    if (log != null) {
      log.close(false);
      scrubber.remove(log);
    }
    return log != null;
  }

  /**
   * Runs the shutdown task under the write lock, and refuses to open logs afterwards. Later calls
   * do nothing.
   */
  void shutDown(Housekeeper.Task closing) throws IOException {
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        closing.run();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }
}
