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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open logs of a directory. Opens, closes and deletes them. An I/O error there fails the
 * directory, like any other. The step would not be tried again: the node would lead a partition
 * that it does not serve, or leftover files would block a new topic of that name. Thread-safe.
 */
final class OpenLogs {
  private static final Logger LOG = LoggerFactory.getLogger(OpenLogs.class);

  /** The pause before a deletion is tried again, if too many files were open. */
  private static final long RETRY_MS = 1_000;

  /** More than are opened at a time, so that hardly any two that are wait for each other. */
  private static final int OPENING = 64;

  /**
   * A checkpoint names a new log this soon, so that a loss of its folder is noticed. It lists all
   * logs, so each of them adds a millisecond to the delay, up to the second limit.
   */
  private static final long NEW_LOG_MS = 100;

  private static final long MOST_NEW_LOG_MS = 5_000;

  private final DirectoryServices directory;
  private final Scrubber scrubber;
  private final LogRecovery recovery;
  private final DirectoryFiles files;
  private final ClosedFolders folders;
  private final Map<TopicIdPartition, PartitionLog> logs = new ConcurrentHashMap<>();

  /** Threads that open logs share this lock. All other work holds it alone. */
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  /** Locks by partition, so that only one thread at a time opens a partition. */
  private final List<ReentrantLock> opening =
      Stream.generate(ReentrantLock::new).limit(OPENING).toList();

  /** Changed while nothing else is done. */
  private boolean closed;

  /**
   * None are open yet.
   *
   * @param scrubber reads the logs that are open, to find corruption
   */
  OpenLogs(DirectoryServices directory, Scrubber scrubber, LogRecovery recovery) {
    this.recovery = recovery;
    this.directory = directory;
    this.scrubber = scrubber;
    files = directory.files();
    folders = new ClosedFolders(directory, recovery);
  }

  /** For the work on folders that needs none of the locks here. */
  ClosedFolders folders() {
    return folders;
  }

  /** A live view of the open logs. */
  Collection<PartitionLog> all() {
    return Collections.unmodifiableCollection(logs.values());
  }

  /** A live view of the open logs' parts, for the cleaner. */
  Iterable<LogParts> parts() {
    return () -> logs.values().stream().map(PartitionLog::parts).iterator();
  }

  /** The open logs, for the checkpoint files: each iteration sees the logs of that moment. */
  Iterable<CheckpointedLog> checkpointed() {
    return () ->
        logs.values().stream().<CheckpointedLog>map(log -> log.parts().flushes()).iterator();
  }

  /** The topics that may lose acknowledged records in a crash. */
  Set<Uuid> deferredFsyncTopics() {
    return logs.values().stream()
        .filter(log -> log.config().flushMessages() != 1)
        .map(log -> log.id().topicId())
        .collect(Collectors.toSet());
  }

  private interface Work<T> {
    T run() throws IOException;
  }

  private <T> T alone(Work<T> work) throws IOException {
    return under(lock.writeLock(), work);
  }

  private <T> T under(Lock held, Work<T> work) throws IOException {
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

  /** Like {@link #under}, for a log that may have no space now. The caller may try again later. */
  private <T> T opened(TopicIdPartition id, Lock held, Work<T> opening) throws IOException {
    try {
      return under(held, opening);
    } catch (NotWrittenException e) {
      throw new KafkaStorageException("There is no disk space to open " + id, e);
    }
  }

  /** As {@link LogDirectory#openOrCreate(TopicIdPartition, LogConfig, Opening)}. */
  PartitionLog openOrCreate(TopicIdPartition id, LogConfig config, Opening asked)
      throws IOException {
    // By name, as that is the folder's.
    Lock its = opening.get(Math.floorMod(id.topicPartition().hashCode(), OPENING));
    its.lock();
    try {
      return opened(
          id,
          lock.readLock(),
          () -> {
            PartitionLog open = logs.get(id);
            if (open != null && !open.isUsable() && asked.tail() == Opening.Tail.REFETCH) {
              close(id);
              open = null;
            }
            return open == null
                ? lookedAfter(open(files.folders().of(id), id, config, asked, false))
                : open;
          });
    } finally {
      its.unlock();
    }
  }

  /** As {@link LogDirectory#openFuture}. */
  PartitionLog openFuture(TopicIdPartition id, LogConfig config) throws IOException {
    return opened(
        id,
        lock.writeLock(),
        () -> {
          if (files.disk().exists(files.folders().of(id))) {
            throw new ForeignFilesException(files.folders().of(id) + " is in the way");
          }
          PartitionLog open = logs.get(id);
          return open == null
              ? open(files.folders().future(id), id, config, Opening.STANDALONE, false)
              : open;
        });
  }

  /** As {@link LogDirectory#promote}. */
  void promote(TopicIdPartition id) throws IOException {
    alone(() -> {
      PartitionLog log = Objects.requireNonNull(logs.get(id), "an open copy");
      if (!LogCloser.close(log)) {
        logs.remove(id);
        throw new KafkaStorageException("The copy of " + id + " could not be fsynced");
      }
      // So that the log is opened without being read, and with the high watermark that clients
      // have seen.
      files.watermarks().write(List.of(log.parts().flushes()));
      directory.checkpoint();
      logs.remove(id);
      recovery.forgetJournal(id, files.folders().of(id));
      folders.rename(files.folders().future(id), files.folders().of(id));
      return log;
    });
  }

  /** As {@link LogDirectory#dropFuture}. */
  void dropFuture(TopicIdPartition id) throws IOException {
    alone(() -> {
      Path folder = files.folders().future(id);
      Path gone = folders.deletedName(id);
      if (files.disk().exists(folder)) {
        close(id);
        folders.takeAway(id, folder, gone);
        directory.later(0, () -> files.folders().remove(gone));
      }
      return gone;
    });
  }

  /** As {@link LogDirectory#dropUnfinished}. */
  void dropUnfinished() throws IOException {
    alone(() -> {
      // An empty folder that has had a log is a loss, which its replica reports.
      Set<TopicPartition> known = files.bounds().partitions();
      files.folders().named().stream()
          .filter(partition -> !known.contains(partition))
          .forEach(files.folders()::removeIfUnfinished);
      List<Path> unusable = files.folders().unusableFutures();
      for (Path folder : unusable) {
        LOG.info("{} does not name the partition that it copies, and is removed", folder);
        files.folders().remove(folder);
      }
      return unusable;
    });
  }

  private PartitionLog lookedAfter(PartitionLog log) {
    scrubber.add(log);
    return log;
  }

  /** As {@link LogDirectory#reopen}. */
  PartitionLog reopen(TopicIdPartition id, LogConfig config, int leaderEpoch, boolean readAll)
      throws IOException {
    alone(() -> close(id));
    checkFolder(id);
    Opening strict = new Opening(Opening.Tail.KEEP, leaderEpoch, Reliance.SHARED, true);
    return opened(
        id,
        lock.readLock(),
        () -> lookedAfter(open(files.folders().of(id), id, config, strict, readAll)));
  }

  /** As {@link LogDirectory#checkFolder}. */
  void checkFolder(TopicIdPartition id) throws IOException {
    Path folder = files.folders().of(id);
    if (!opened(id, lock.readLock(), () -> files.folders().mayBeOf(folder, id.topicId()))) {
      throw recovery.gone(folder, id);
    }
  }

  /** As {@link LogDirectory#beginRepair}. */
  LogRepair beginRepair(
      TopicIdPartition id,
      LogConfig config,
      int leaderEpoch,
      OffsetRange suspect,
      long leastEndOffset)
      throws IOException {
    return opened(
        id,
        lock.writeLock(),
        () -> {
          checkUsable();
          KnownBatches known = recovery.knownBatches(id, leaderEpoch, config.compacted(), find(id));
          Optional<PartitionLog> open = find(id);
          close(id);
          if (open.isPresent()) {
            recovery.keepHighWatermark(open.get());
          }
          return recovery.beginRepair(files.folders().of(id), id, known, suspect, leastEndOffset);
        });
  }

  /** As {@link LogDirectory#finishRepair}. */
  PartitionLog finishRepair(
      TopicIdPartition id, LogConfig config, LogRepair repair, boolean isLossAccepted)
      throws IOException {
    return opened(
        id,
        lock.readLock(),
        () -> {
          checkUsable();
          recovery.finishRepair(id, repair, isLossAccepted);
          directory.checkpoint();
          return lookedAfter(open(files.folders().of(id), id, config, Opening.STANDALONE, false));
        });
  }

  /** As {@link LogDirectory#batchesOf}. */
  Optional<BatchSource> batchesOf(TopicIdPartition id, int leaderEpoch, boolean isInSync)
      throws IOException {
    checkUsable();
    Optional<BatchSource> setAside =
        isInSync ? Optional.empty() : recovery.setAsideBatchesOf(id, leaderEpoch);
    if (!folders.has(id)) {
      return setAside;
    }
    BatchSource live = recovery.batchesOf(id, leaderEpoch, find(id));
    return Optional.of(setAside.map(live::orElse).orElse(live));
  }

  private Optional<PartitionLog> find(TopicIdPartition id) {
    return Optional.ofNullable(logs.get(id));
  }

  /** The offset up to which this directory knows that a log has had records. */
  long knownEndOffset(TopicIdPartition id) {
    long checkpointed = files.bounds().has(id) ? recovery.evidenceOf(id).endOffset() : 0;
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
    if (!files.bounds().has(id) || log.startOnDisk() < log.view().logStartOffset()) {
      directory.checkpointNewLogs(Math.min(NEW_LOG_MS + logs.size(), MOST_NEW_LOG_MS));
    }
    return log;
  }

  /** As {@link LogDirectory#delete}. */
  void delete(TopicIdPartition id) throws IOException {
    alone(() -> {
      PartitionLog log = logs.get(id);
      long delayMs = log == null ? 0 : log.config().fileDeleteDelayMs();
      close(id);
      return deleteClosed(id, delayMs);
    });
  }

  /** Returns false if the deletion has to be tried again. The caller does not ask twice. */
  private boolean deleteClosed(TopicIdPartition id, long delayMs) throws IOException {
    String subject = files.folders().of(id).toString();
    try {
      Path gone = folders.deletedName(id);
      if (folders.takeAway(id, gone)) {
        directory.later(delayMs, () -> folders.remove(gone));
        if (logs.keySet().stream().noneMatch(other -> other.topicId().equals(id.topicId()))) {
          files.unflushed().forget(id.topicId());
        }
      } else {
        files.folders().removeIfUnfinished(id.topicPartition());
        if (files.bounds().has(id) && !files.disk().exists(files.folders().future(id))) {
          folders.forget(id);
        }
      }
      folders.deletions().succeeded(subject);
      return true;
    } catch (TooManyFilesException e) {
      folders.deletions().failed(subject, String.valueOf(e.getMessage()));
      LOG.warn("{} is deleted later: {}", id, e.getMessage());
      directory.later(RETRY_MS, () -> alone(() -> deleteUnlessBack(id, delayMs)));
      return false;
    }
  }

  private boolean deleteUnlessBack(TopicIdPartition id, long delayMs) throws IOException {
    if (logs.containsKey(id)) {
      folders.deletions().isNotDue(files.folders().of(id).toString());
      return false;
    }
    return deleteClosed(id, delayMs);
  }

  /** As {@link LogDirectory#setCorruptAside}. */
  Optional<Path> setCorruptAside(TopicIdPartition id, String reason) throws IOException {
    return opened(
        id,
        lock.writeLock(),
        () -> {
          close(id);
          Path damaged = directory.damaged().nextFolder(id);
          Path folder = files.folders().of(id);
          if (!files.folders().mayBeOf(folder, id.topicId())) {
            folders.forget(id);
            return Optional.empty();
          }
          folders.takeAway(id, folder, damaged);
          directory.damaged().renamed(damaged, reason);
          return Optional.of(damaged);
        });
  }

  /** Returns whether the log was open. */
  private boolean close(TopicIdPartition id) {
    PartitionLog log = logs.remove(id);
    if (log != null) {
      log.close(false);
      scrubber.remove(log);
    }
    return log != null;
  }

  /** Runs the task once, and opens no more logs afterwards. Other threads wait meanwhile. */
  void end(Housekeeper.Task closing) throws IOException {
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
