package io.barnabas.log;

import io.barnabas.log.directory.CheckpointedLog;
import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.directory.OffsetCheckpoints;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.journal.JournalledLog;
import io.barnabas.log.partition.LogLoader;
import io.barnabas.log.partition.LogParts;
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
  private static final String DELETED = "-delete";

  /** The pause before a deletion is tried again, if too many files were open. */
  private static final long RETRY_MS = 1_000;

  /** More than are opened at a time, so that hardly any two that are wait for each other. */
  private static final int OPENING = 64;

  private final DirectoryServices directory;
  private final Scrubber scrubber;
  private final DirectoryFiles files;
  private final Map<TopicIdPartition, PartitionLog> logs = new ConcurrentHashMap<>();

  /** The files that the replay has fsynced, until their folder is first opened. */
  private final Map<Path, List<Path>> replayed;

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
   * @param replayed by folder, the files that the replay of the journal has fsynced
   */
  OpenLogs(DirectoryServices directory, Scrubber scrubber, Map<Path, List<Path>> replayed) {
    this.replayed = new ConcurrentHashMap<>(replayed);
    this.directory = directory;
    this.scrubber = scrubber;
    files = directory.files();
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
  Set<Uuid> unforcedTopics() {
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

  /** As {@link LogDirectory#openOrCreate(TopicIdPartition, LogConfig, boolean)}. */
  PartitionLog openOrCreate(TopicIdPartition id, LogConfig config, boolean isCopied)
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
            return open == null
                ? lookedAfter(open(files.folders().of(id), id, config, false, isCopied))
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
          return open == null ? open(files.folders().future(id), id, config, false, false) : open;
        });
  }

  /** As {@link LogDirectory#promote}. */
  void promote(TopicIdPartition id) throws IOException {
    alone(
        () -> {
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
          forgetJournal(id, files.folders().of(id));
          rename(files.folders().future(id), files.folders().of(id));
          return log;
        });
  }

  /** Durably, or not at all if no file can be opened for that. */
  private void rename(Path from, Path to) throws IOException {
    files.disk().rename(from, to);
    try {
      files.disk().forceDirectory(directory.path());
    } catch (TooManyFilesException e) {
      files.disk().rename(to, from);
      throw e;
    }
  }

  /** As {@link LogDirectory#dropFuture}. */
  void dropFuture(TopicIdPartition id) throws IOException {
    alone(
        () -> {
          Path folder = files.folders().future(id);
          Path gone = files.folders().renamed(files.folders().of(id), unique() + DELETED);
          if (files.disk().exists(folder)) {
            close(id);
            takeAway(id, folder, gone);
            directory.later(0, () -> files.folders().remove(gone));
          }
          return gone;
        });
  }

  /** As {@link LogDirectory#dropUnusableFutures}. */
  void dropUnusableFutures() throws IOException {
    alone(
        () -> {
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

  /** As {@link LogDirectory#reopenIfIntact}. */
  PartitionLog reopenIfIntact(TopicIdPartition id, LogConfig config) throws IOException {
    return opened(
        id,
        lock.writeLock(),
        () -> {
          close(id);
          Path folder = files.folders().of(id);
          if (!files.folders().isMarked(folder)) {
            throw new CorruptLogException(folder, 0, 0, Long.MAX_VALUE, "is gone");
          }
          return lookedAfter(open(folder, id, config, true, false));
        });
  }

  private PartitionLog open(
      Path folder, TopicIdPartition id, LogConfig config, boolean readAll, boolean isCopied)
      throws IOException {
    if (closed || directory.failure().isPresent()) {
      throw new KafkaStorageException("The data directory " + directory.path() + " is not usable");
    }
    directory.noteSettings(id, config);
    if (!files.folders().isMarked(folder)) {
      create(folder, id);
    } else {
      if (!files.folders().isMarkedAs(folder, id.topicId())) {
        checkOwner(folder, id);
      }
      directory.journal().settle(journalled(id, folder));
    }
    OffsetCheckpoints.Bounds bounds = files.bounds().of(id.topicPartition());
    // A topic that is not fsynced may lose much in a crash, and the cluster does not rely on it.
    boolean gapIsCorruption = isCopied && !files.unforced().mayLack(id.topicId());
    LogLoader.Known known =
        new LogLoader.Known(
            bounds.start(),
            bounds.recoveryPoint(),
            readAll,
            gapIsCorruption,
            files.failure().isFound(),
            Objects.requireNonNullElse(replayed.remove(folder), List.of()));
    PartitionLog log = new PartitionLog(directory, id, folder, config, known);
    // The log may have lost its end, or the checkpoints may be from an earlier topic of this name.
    try {
      files.watermarks().truncate(id.topicPartition(), log.view().logEndOffset());
      files.cleaned().truncate(id.topicPartition(), log.view().logEndOffset());
    } catch (IOException e) {
      log.close(false);
      throw e;
    }
    logs.put(id, log);
    return log;
  }

  private void checkOwner(Path folder, TopicIdPartition id) throws IOException {
    if (files.folders().isMisspelt(folder, id)) {
      LOG.warn("{} had one corrupt character, and is rewritten", files.folders().mark(folder));
      files.folders().mark(folder, id);
      return;
    }
    try {
      Uuid owner = files.folders().topicId(folder);
      if (!owner.equals(id.topicId())) {
        throw new ForeignFilesException(folder + " belongs to another topic of that name");
      }
    } catch (MalformedFileException e) {
      // A topic that is gone was taken away, so most likely it is this one's.
      throw new CorruptLogException(
          files.folders().mark(folder), 0, 0, Long.MAX_VALUE, "names no topic");
    }
  }

  private void create(Path folder, TopicIdPartition id) throws IOException {
    if (files.folders().hasSegments(folder)) {
      throw new ForeignFilesException(
          folder + " has data but no partition.metadata that names its topic");
    }
    // The bounds may be left from an earlier topic of the same name, and would describe its
    // records.
    if (files.bounds().forget(id.topicPartition())) {
      directory.checkpoint();
    }
    files.watermarks().forget(id.topicPartition());
    files.watermarks().writeForgotten(id.topicPartition());
    forgetJournal(id, folder);
    if (files.disk().isDirectory(folder)) {
      files.disk().forceDirectory(directory.path());
    } else {
      files.folders().make(folder);
    }
    files.folders().mark(folder, id);
  }

  /** Keeps a replay from writing the records of an earlier log of this name into the folder. */
  private void forgetJournal(TopicIdPartition id, Path folder) throws IOException {
    JournalledLog earlier = journalled(id, folder);
    directory.journal().forget(earlier, Long.MAX_VALUE, 0);
  }

  private JournalledLog journalled(TopicIdPartition id, Path folder) {
    return directory.journal().log(id.topicId(), folder.getFileName().toString());
  }

  /** As {@link LogDirectory#delete}. */
  void delete(TopicIdPartition id) throws IOException {
    alone(
        () -> {
          PartitionLog log = logs.get(id);
          long delayMs = log == null ? 0 : log.config().fileDeleteDelayMs();
          close(id);
          return deleteClosed(id, delayMs);
        });
  }

  /** Returns false if the deletion has to be tried again. The caller does not ask twice. */
  private boolean deleteClosed(TopicIdPartition id, long delayMs) throws IOException {
    try {
      Path corrupt = files.folders().corrupt(id);
      if (files.disk().exists(corrupt)) {
        directory.later(delayMs, () -> files.folders().remove(corrupt));
      }
      Path gone = files.folders().renamed(files.folders().of(id), unique() + DELETED);
      if (takeAway(id, gone)) {
        directory.later(delayMs, () -> files.folders().remove(gone));
        if (logs.keySet().stream().noneMatch(other -> other.topicId().equals(id.topicId()))) {
          files.unforced().forget(id.topicId());
        }
      }
      return true;
    } catch (TooManyFilesException e) {
      LOG.warn("{} is deleted later: {}", id, e.getMessage());
      // Unless it has come back meanwhile.
      directory.later(
          RETRY_MS, () -> alone(() -> !logs.containsKey(id) && deleteClosed(id, delayMs)));
      return false;
    }
  }

  /** As {@link LogDirectory#setCorruptAside}. */
  Optional<Path> setCorruptAside(TopicIdPartition id) throws IOException {
    return opened(
        id,
        lock.writeLock(),
        () -> {
          close(id);
          Path corrupt = files.folders().corrupt(id);
          if (!files.folders().isOf(files.folders().of(id), id)) {
            return Optional.empty();
          }
          files.folders().remove(corrupt);
          takeAway(id, corrupt);
          return Optional.of(corrupt);
        });
  }

  private void close(TopicIdPartition id) {
    PartitionLog log = logs.remove(id);
    if (log != null) {
      log.close(false);
      scrubber.remove(log);
    }
  }

  /** Gives a partition's folder another name; whether it was there. */
  private boolean takeAway(TopicIdPartition id, Path name) throws IOException {
    Path folder = files.folders().of(id);
    if (!files.folders().isOf(folder, id)) {
      return false;
    }
    takeAway(id, folder, name);
    return true;
  }

  private void takeAway(TopicIdPartition id, Path folder, Path name) throws IOException {
    rename(folder, name);
    JournalledLog gone = journalled(id, folder);
    directory.journal().forced(gone, gone.newestEntry());
    // The next folder of this name may be another topic's, and lose the file that says so.
    directory.journal().forget(gone, Long.MAX_VALUE, 0);
    directory.journal().close(gone);
    // The files that speak of it are written by the housekeeper, for all that are gone by then, and
    // when there is space; or before a log of that name is made.
    files.bounds().forget(id.topicPartition());
    files.watermarks().forget(id.topicPartition());
    files.cleaned().forget(id.topicPartition());
  }

  private String unique() {
    return "." + drawn();
  }

  private Uuid drawn() {
    return new Uuid(
        directory.world().randomness().nextLong(), directory.world().randomness().nextLong());
  }

  /** As {@link LogDirectory#setAside}. */
  void setAside(StoredPartition stored) throws IOException {
    rename(stored.folder(), files.folders().aside(stored.folder(), drawn()));
  }

  /** Removes the folders that were deleted before the directory was opened. */
  void removeDeletedFolders() throws IOException {
    for (Path name : files.disk().list(directory.path())) {
      if (name.toString().endsWith(DELETED)) {
        files.folders().remove(directory.path().resolve(name));
      }
    }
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
