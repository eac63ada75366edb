package io.barnabas.log.directory;

import io.barnabas.log.batch.CodecBuffers;
import io.barnabas.log.disk.DiskSpaceGuard;
import io.barnabas.log.disk.Flusher;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.journal.Journal;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.OpenFiles;
import io.barnabas.log.segment.TailCache;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;

/** The disk, the threads and the files that the logs of one data directory share. Thread-safe. */
public final class DirectoryServices {
  private final World world;
  private final DataDirectory directory;
  private final WatchedDisk disk;
  private final DirectoryFiles files;
  private final DirectoryFailure failure;
  private final ReservedSpace reserve;
  private final DamagedFolders setAsideFolders;
  private final Iterable<? extends CheckpointedLog> open;
  private final OpenFiles openFiles = new OpenFiles();
  private final HeapBudgets heap;
  private final CodecBuffers codecBuffers;
  private final ColdReads coldReads;
  private final TailCache tailCache;
  private final Flusher flusher;
  private final Flusher backgroundFlusher;
  private final Journal journal;
  private final Housekeeper housekeeper;
  private final DiskSpaceGuard spaceGuard;
  private final AtomicBoolean isCheckpointDue = new AtomicBoolean();
  private final AtomicBoolean hasNewLogs = new AtomicBoolean();
  private volatile LogDirectoryOptions options;
  private volatile Optional<CorruptionListener> corruptionListener = Optional.empty();

  /**
   * Creates the shared services of a data directory, and starts the housekeeper's thread.
   *
   * @param open a live view of the open logs, which the checkpoint files describe
   */
  public DirectoryServices(
      World world,
      DataDirectory directory,
      LogDirectoryOptions options,
      WatchedDisk disk,
      DirectoryFiles files,
      DirectoryFailure failure,
      ReservedSpace reserve,
      DamagedFolders setAsideFolders,
      Journal journal,
      Iterable<? extends CheckpointedLog> open) {
    this.world = world;
    this.directory = directory;
    this.options = options;
    this.disk = disk;
    this.files = files;
    this.failure = failure;
    this.reserve = reserve;
    this.open = open;
    this.setAsideFolders = setAsideFolders;
    heap = HeapBudgets.of(world.heap(), options.heap());
    codecBuffers = new CodecBuffers(world.threads().processors());
    coldReads = new ColdReads(world);
    tailCache = new TailCache(world);
    flusher = Flusher.forAcknowledgements(world);
    backgroundFlusher = Flusher.inBackground(world);
    this.journal = journal;
    housekeeper =
        new Housekeeper(world, directory.path(), failure::fail, "barnabas-log-housekeeper");
    spaceGuard =
        new DiskSpaceGuard(disk, world.clock(), directory.path(), housekeeper, journal::usedBytes);
  }

  public World world() {
    return world;
  }

  public DataDirectory directory() {
    return directory;
  }

  public Path path() {
    return directory.path();
  }

  public WatchedDisk disk() {
    return disk;
  }

  public DirectoryFiles files() {
    return files;
  }

  public DamagedFolders setAsideFolders() {
    return setAsideFolders;
  }

  public LogDirectoryOptions options() {
    return options;
  }

  public void updateOptions(LogDirectoryOptions changed) {
    options = changed;
  }

  public OpenFiles openFiles() {
    return openFiles;
  }

  public HeapBudgets heap() {
    return heap;
  }

  public ColdReads coldReads() {
    return coldReads;
  }

  public TailCache tailCache() {
    return tailCache;
  }

  public CodecBuffers codecBuffers() {
    return codecBuffers;
  }

  public Flusher flusher() {
    return flusher;
  }

  /** Returns the flusher that fsyncs segments whose records are already durable in the journal. */
  public Flusher backgroundFlusher() {
    return backgroundFlusher;
  }

  public Journal journal() {
    return journal;
  }

  public Housekeeper housekeeper() {
    return housekeeper;
  }

  public DiskSpaceGuard spaceGuard() {
    return spaceGuard;
  }

  public void schedule(long delayMs, Housekeeper.Task task) {
    housekeeper.schedule(delayMs, task);
  }

  /** Returns the I/O error that made the data directory fail, or empty while it works. */
  public Optional<IOException> failure() {
    return failure.get();
  }

  /**
   * Marks the data directory as failed until the next restart, and returns the exception for the
   * caller to throw.
   */
  public KafkaStorageException fail(IOException cause) {
    return failure.fail(cause);
  }

  /**
   * Sets the single listener that is notified when a log of this data directory is found corrupt.
   */
  public void onCorruption(CorruptionListener listener) {
    corruptionListener = Optional.of(listener);
  }

  public void notifyCorruption(TopicIdPartition id, CorruptLogException corruption) {
    corruptionListener.ifPresent(listener -> listener.onCorruptLog(id, corruption));
  }

  /**
   * Returns whether a folder holds the partition's future log: the copy that an unfinished move
   * between data directories writes.
   */
  public boolean isFutureLog(TopicIdPartition id, Path folder) {
    return files.folders().isFutureFolder(id, folder);
  }

  /**
   * Durably records whether a topic defers its fsyncs, which recovery must know. Must be called
   * before a log uses these settings.
   *
   * @throws KafkaStorageException if that cannot be recorded, so that the log must not use the
   *     settings
   */
  public void recordFlushSettings(TopicIdPartition id, LogConfig config) {
    try {
      files.deferredFsyncTopics().addIfFsyncDeferred(id.topicId(), config);
    } catch (NotWrittenException e) {
      throw new KafkaStorageException("The disk is too full for flush.messages of " + id, e);
    } catch (IOException e) {
      throw fail(e);
    }
  }

  /**
   * Durably writes the recovery point and the log start offset of every log.
   *
   * @throws NotWrittenException if the disk is full
   */
  public void checkpoint() throws IOException {
    checkNotFailed();
    reserve.writeUsingReserveIfFull(() -> files.offsetCheckpoints().write(open));
  }

  /** Runs a write, and repeats it with the reserved disk space if the disk is full. */
  public void writeUsingReserveIfFull(ReservedSpace.Writing writing) throws IOException {
    reserve.writeUsingReserveIfFull(writing);
  }

  /**
   * Asks the housekeeper to checkpoint the recovery points and log start offsets now. Requests that
   * arrive before it begins share one checkpoint.
   */
  public void scheduleCheckpoint() {
    if (isCheckpointDue.compareAndSet(false, true)) {
      schedule(
          0,
          () -> {
            isCheckpointDue.set(false);
            checkpoint();
          });
    }
  }

  /**
   * Asks the housekeeper to write a checkpoint after a delay. All logs that are created during the
   * delay share that checkpoint.
   */
  public void checkpointNewLogs(long delayMs) {
    if (hasNewLogs.compareAndSet(false, true)) {
      schedule(
          delayMs,
          () -> {
            hasNewLogs.set(false);
            checkpoint();
          });
    }
  }

  /**
   * Makes the log start offsets of these logs durable with one checkpoint. Does nothing if they
   * already are.
   *
   * @throws KafkaStorageException if the directory has failed, or its disk is full
   */
  public void checkpointStartOffsets(Collection<? extends CheckpointedLog> raised) {
    try {
      checkNotFailed();
      reserve.writeUsingReserveIfFull(
          () -> files.offsetCheckpoints().writeIfStartsChanged(raised, open));
    } catch (NotWrittenException e) {
      throw new KafkaStorageException(
          "The disk is too full to checkpoint the log start offsets", e);
    } catch (IOException e) {
      throw fail(e);
    }
  }

  private void checkNotFailed() throws IOException {
    if (failure().isPresent()) {
      throw new IOException("The data directory " + path() + " has failed", failure().get());
    }
  }

  /**
   * Stops the data directory's threads, after the flushers have fsynced the logs that are waiting.
   */
  public void stop() {
    housekeeper.stop();
    journal.stop();
    backgroundFlusher.stop();
    flusher.stop();
    coldReads.stop();
    tailCache.close();
  }
}
