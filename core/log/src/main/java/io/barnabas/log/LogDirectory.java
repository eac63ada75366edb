package io.barnabas.log;

import static io.barnabas.log.settings.LogDeclarations.CHECKPOINTS;
import static io.barnabas.log.settings.LogDeclarations.RETENTION;

import io.barnabas.log.compaction.Cleaner;
import io.barnabas.log.directory.BrokerEpochs;
import io.barnabas.log.directory.CheckpointedLog;
import io.barnabas.log.directory.CorruptionListener;
import io.barnabas.log.directory.DamagedFolders;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.log.directory.DirectoryFailure;
import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.directory.DirectoryStamp;
import io.barnabas.log.directory.FailureMarker;
import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.log.directory.SeenMetadata;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.directory.StrayCount;
import io.barnabas.log.disk.DiskSpaceGuard;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.journal.Journal;
import io.barnabas.log.journal.JournalMarker;
import io.barnabas.log.journal.JournalReplay;
import io.barnabas.log.recovery.BatchSource;
import io.barnabas.log.recovery.CheckpointedOffsets;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.world.World;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One data directory of a node. It opens, recovers and deletes the logs on its disk, and runs their
 * journal, flushers, housekeeper and cleaner. After an I/O error it stays failed until a restart.
 * Thread-safe.
 */
public final class LogDirectory implements DataDirectory, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

  /**
   * The interval of the check that closes idle segment files. A file is closed after one to two
   * intervals without use.
   */
  private static final long IDLE_FILE_MS = 5_000;

  /**
   * The delay after startup before the file that reserves disk space is written. Startup has more
   * urgent writes.
   */
  private static final long RESERVE_DELAY_MS = 3_000;

  private final WatchedDisk disk;
  private final Path path;
  private final Closeable directoryLock;
  private final DirectoryFiles files;
  private final BrokerEpochs epochs;
  private final DirectoryStamp stamp;
  private final StrayCount strays;
  private final Optional<SeenMetadata> seen;
  private final DirectoryFailure failure;
  private final DirectoryServices services;
  private final OpenLogs logs;
  private final Optional<Cleaner> cleaner;
  private final ReservedSpace reserve;
  private final Journal journal;
  private final long retentionCheckIntervalMs;

  private volatile boolean keepsKafkaFiles;

  /**
   * The monotonic time at which the last retention check began, or at which the directory was
   * opened.
   */
  private volatile long retentionCheckedNanos;

  private LogDirectory(
      World world,
      Path path,
      LogDirectoryOptions options,
      JournalMarker mark,
      Closeable directoryLock)
      throws IOException {
    this.path = path;
    this.directoryLock = directoryLock;
    retentionCheckIntervalMs = options.retentionCheckIntervalMs();
    disk = new WatchedDisk(world.disk(), world);
    reserve = new ReservedSpace(disk.unwatched(), path);
    reserve.releaseIfDiskIsFull();
    // A killed process may have renamed or removed a folder without an fsync. A later power failure
    // would bring the folder back, and with it a partition that has moved since.
    disk.fsyncDirectory(path);
    stamp = new DirectoryStamp(world, disk, path);
    JournalReplay.Outcome replay = replayJournal(world, mark, stamp.isMixed());
    boolean wasClean = !replay.isMixed() && BrokerEpochs.hasCleanShutdownMarker(disk, path);
    files = DirectoryFiles.read(disk, path, wasClean);
    DamagedFolders setAside = new DamagedFolders(world, disk.watchedSeparately(), path, reserve);
    setAside.readExisting();
    new UntrustedFiles(disk, path, files, reserve).setAsideAfter(replay, setAside);
    JournalReplay.remove(disk, path, mark);
    stamp.renew();
    seen = SeenMetadata.read(disk, path);
    epochs = new BrokerEpochs(disk, path);
    strays = new StrayCount(disk, path);
    keepsKafkaFiles = KafkaFiles.existIn(disk, path);
    failure = new DirectoryFailure(world, path, this::afterFailure);
    journal = new Journal(world, disk, path, options.journal(), mark, failure::fail);
    services =
        new DirectoryServices(
            world,
            this,
            options,
            disk,
            files,
            failure,
            reserve,
            setAside,
            journal,
            this::checkpointedLogs);
    logs =
        new OpenLogs(
            services,
            new Scrubber(world.clock(), services.housekeeper(), options),
            new LogRecovery(services, wasClean, replay.fsynced()));
    cleaner =
        options.cleaner().enabled()
            ? Optional.of(new Cleaner(world, options.cleaner(), path, logs.parts()))
            : Optional.empty();
    retentionCheckedNanos = world.clock().nanoTime();
  }

  private JournalReplay.Outcome replayJournal(World world, JournalMarker mark, boolean isMixed)
      throws IOException {
    FailureMarker failed = new FailureMarker(disk, path);
    try {
      return new JournalReplay(world, disk, path, new PartitionFolders(disk, path)::mayBelongTo)
          .run(mark, isMixed, reserve, failed.existedAtStartup());
    } catch (NotWrittenException e) {
      throw e;
    } catch (IOException e) {
      markAsFailed(failed);
      throw e;
    }
  }

  private Iterator<CheckpointedLog> checkpointedLogs() {
    return logs.checkpointedLogs().iterator();
  }

  /**
   * Opens and locks a data directory, replays its journal, and starts its threads. Creates the
   * directory if it does not exist.
   *
   * @throws DirectoryInUseException if a process already holds the directory's lock
   */
  public static LogDirectory open(World world, Path directory, LogDirectoryOptions options)
      throws IOException {
    return open(world, directory, options, JournalMarker.NONE);
  }

  /**
   * Opens and locks a data directory that older releases without a journal may also open. Creates
   * the directory if necessary, replays its journal, and starts its threads.
   *
   * @param mark prevents those releases from opening the directory while it has a journal
   */
  public static LogDirectory open(
      World world, Path directory, LogDirectoryOptions options, JournalMarker mark)
      throws IOException {
    world.disk().createDirectories(directory);
    Closeable held =
        world
            .disk()
            .tryLock(directory.resolve(".lock"))
            .orElseThrow(() -> new DirectoryInUseException(directory + " is in use"));
    LogDirectory opened;
    try {
      opened = new LogDirectory(world, directory, options, mark, held);
    } catch (IOException | RuntimeException e) {
      held.close();
      throw e;
    }
    Housekeeper housekeeper = opened.services.housekeeper();
    housekeeper.schedulePeriodically(
        options.retentionCheckIntervalMs(), RETENTION, "segments", opened::runRetentionCheck);
    housekeeper.schedulePeriodically(
        options.checkpointIntervalMs(),
        CHECKPOINTS,
        "recovery points",
        opened::writeRecoveryCheckpoints);
    housekeeper.schedulePeriodically(
        options.watermarkIntervalMs(), CHECKPOINTS, "high watermarks", opened::writeWatermarks);
    housekeeper.schedulePeriodically(
        IDLE_FILE_MS, RETENTION, "idle files", opened::closeIdleFilesAndFreeSpace);
    housekeeper.schedule(0, opened::refreshFolderLists);
    housekeeper.schedule(0, opened.logs.folders()::removeDeletedFolders);
    housekeeper.schedule(RESERVE_DELAY_MS, opened::replenishReserve);
    return opened;
  }

  /**
   * Applies the options that can change while the directory is open: producer expiration and the
   * cleaner's settings.
   */
  public void updateOptions(LogDirectoryOptions changed) {
    services.updateOptions(changed);
    cleaner.ifPresent(each -> each.updateOptions(changed.cleaner()));
  }

  @Override
  public Path path() {
    return path;
  }

  /** Returns whether the directory was marked as restored from a backup when it was opened. */
  public boolean isRestoredCopy() {
    return epochs.isRestoredCopy();
  }

  /** Returns whether the last process that used the directory shut down cleanly. */
  public boolean wasCleanlyClosed() {
    return epochs.wasShutdownClean();
  }

  /**
   * Returns the broker epoch that was recorded at the last clean shutdown. It is -1 after a crash,
   * or if the broker was not registered.
   */
  public long cleanShutdownBrokerEpoch() {
    return epochs.cleanShutdownEpoch();
  }

  /**
   * Returns the broker epoch under which this directory was last used, or -1 if no broker has
   * registered with it.
   */
  public long lastUsedBrokerEpoch() {
    return epochs.lastUsedEpoch();
  }

  /**
   * Returns the incarnation IDs of the registrations that the broker began after its last recorded
   * broker epoch, and whose outcome it never learned. The directory is also current for those
   * registrations.
   */
  public Set<Uuid> unconfirmedRegistrations() {
    return epochs.unconfirmedRegistrations();
  }

  /** Returns the broker epochs of these incarnations, as far as this directory remembers them. */
  public List<Long> brokerEpochsOf(Set<Uuid> incarnations) {
    return epochs.epochsOf(incarnations);
  }

  /**
   * Durably records that this incarnation of the broker is about to register. Fails like {@link
   * #recordBrokerEpoch} on a full or failed disk.
   */
  public void beginRegistration(Uuid incarnation) throws IOException {
    writeOrFailDirectory(() -> epochs.recordRegistrationAttempt(incarnation));
  }

  /**
   * Durably records the broker epoch under which the directory is used from now on.
   *
   * @throws IOException if the disk is full, in which case nothing has changed
   * @throws KafkaStorageException if the directory has failed
   */
  public void recordBrokerEpoch(long epoch) throws IOException {
    writeOrFailDirectory(() -> epochs.recordEpoch(epoch));
  }

  /**
   * Returns the metadata version that a standalone node had recorded in this directory before this
   * startup, if any.
   */
  public Optional<SeenMetadata> seenMetadata() {
    return seen;
  }

  /**
   * Durably records in this directory how far a standalone node's metadata has advanced. Fails like
   * {@link #recordBrokerEpoch} on a full or failed disk.
   */
  public void recordSeenMetadata(SeenMetadata metadata) throws IOException {
    writeOrFailDirectory(() -> metadata.write(disk, path));
  }

  private void writeOrFailDirectory(ReservedSpace.Writing writing) throws IOException {
    try {
      reserve.writeUsingReserveIfFull(writing);
    } catch (NotWrittenException e) {
      throw e;
    } catch (IOException e) {
      throw failure.fail(e);
    }
  }

  /**
   * Returns the IDs of the topics that may lose acknowledged records here in a crash, because their
   * {@code flush.messages} is or was not 1. An empty Optional means that any topic may be affected.
   */
  public Optional<Set<Uuid>> deferredFsyncTopics() {
    return files.deferredFsyncTopics().affectedTopics();
  }

  /**
   * Returns how many nanoseconds the oldest pending disk call has been running, or 0 if none is
   * pending. Never blocks.
   */
  public long oldestDiskCallNanos() {
    return disk.oldestCallNanos();
  }

  /**
   * Returns the duration in nanoseconds of the slowest disk call that is running or has ended
   * recently.
   */
  public long slowestDiskCallNanos() {
    return disk.slowestCallNanos();
  }

  @Override
  public Optional<IOException> failure() {
    return failure.get();
  }

  /**
   * Registers a listener that is called once when the directory fails, or at once if it has already
   * failed. The listener must not block.
   */
  public void onFailure(Consumer<IOException> listener) {
    failure.onFailure(listener);
  }

  /**
   * Sets the single listener that is notified when an open log of this directory is found corrupt.
   */
  public void onCorruption(CorruptionListener listener) {
    services.onCorruption(listener);
  }

  DirectoryServices services() {
    return services;
  }

  DiskSpaceGuard spaceGuard() {
    return services.spaceGuard();
  }

  /**
   * Returns whether this directory contains the partition's folder.
   *
   * @throws KafkaStorageException if the directory cannot be read, which also marks it as failed
   */
  boolean hasPartition(TopicIdPartition id) {
    try {
      return logs.folders().hasFolder(id);
    } catch (IOException e) {
      throw failure.handleReadError(e);
    }
  }

  /**
   * Opens or creates the future log of a partition: the copy that will replace the log in another
   * data directory when a move completes.
   *
   * @throws KafkaStorageException if the disk is full, or the directory has failed
   */
  PartitionLog openFutureLog(TopicIdPartition id, LogConfig config) throws IOException {
    if (wasCleanlyClosed()
        && logs.find(id).isEmpty()
        && !files.offsetCheckpoints().hasAllEntries(id)) {
      // A future log without a checkpoint was not open at the clean shutdown. It may have torn
      // writes from an earlier crash, which recovery does not expect after a clean shutdown.
      logs.deleteFutureLog(id);
    }
    return logs.openFutureLog(id, config);
  }

  /**
   * Fsyncs and closes a partition's future log, and durably gives its folder the partition's name.
   * From then on it is the partition's log, even after a crash.
   */
  void promoteFutureLog(TopicIdPartition id) throws IOException {
    logs.promoteFutureLog(id);
  }

  /**
   * Deletes a partition's future log, the unfinished copy of a move between data directories, if
   * there is one.
   */
  public void deleteFutureLog(TopicIdPartition id) throws IOException {
    logs.deleteFutureLog(id);
  }

  /**
   * Removes the future logs and empty partition folders whose creation was interrupted before they
   * got a {@code partition.metadata} file.
   */
  public void removeUnfinishedFolders() throws IOException {
    logs.removeUnfinishedFolders();
  }

  /**
   * Lists the partitions that have a future log here: a copy from an unfinished move between data
   * directories.
   *
   * @throws KafkaStorageException if the directory cannot be read, or too many files are open
   */
  public List<StoredPartition> listFutureLogs() {
    try {
      return files.folders().listFutureLogs();
    } catch (IOException e) {
      throw failure.handleReadError(e);
    }
  }

  /**
   * Lists the partitions on disk during startup, which must not overlook any. Unlike {@link
   * #storedPartitions}, a read error fails the directory.
   *
   * @throws KafkaStorageException if the directory cannot be read, or too many files are open
   */
  public List<StoredPartition> listPartitionsOrFail() {
    try {
      return storedPartitions();
    } catch (IOException e) {
      throw failure.handleReadError(e);
    }
  }

  /** Counts the partition folders on disk, whether their logs are open or not. */
  int countPartitions() {
    try {
      return files.folders().listPartitionsByName().size();
    } catch (IOException e) {
      throw failure.handleReadError(e);
    }
  }

  /**
   * Returns whether every partition on disk has an open log, so that recovery has processed all of
   * them.
   */
  private boolean areAllStoredLogsOpen() throws IOException {
    Set<TopicIdPartition> open =
        logs.all().stream().map(PartitionLog::id).collect(Collectors.toSet());
    return storedPartitions().stream().map(StoredPartition::id).allMatch(open::contains);
  }

  private void afterFailure() {
    journal.stopAcceptingEntries();
    logs.all().forEach(PartitionLog::releaseFlushWaiters);
    markAsFailed(files.failure());
  }

  private void markAsFailed(FailureMarker mark) {
    try {
      mark.set();
    } catch (IOException e) {
      LOG.error(
          "The failure of {} could not be recorded. Reboot the machine before you restart this"
              + " node, or a power loss may take its last writes",
          path,
          e);
    }
  }

  /**
   * Lists the partitions on disk. A folder without a valid {@code partition.metadata} is omitted.
   */
  public List<StoredPartition> storedPartitions() throws IOException {
    return files.folders().listStored();
  }

  /**
   * Opens or creates a log for which there is no cluster metadata, as with {@link
   * Opening#STANDALONE}.
   */
  public PartitionLog openOrCreate(TopicIdPartition id, LogConfig config) throws IOException {
    return openOrCreate(id, config, Opening.STANDALONE);
  }

  /**
   * Opens a partition's log, and recovers or creates it if necessary. Returns the same object while
   * the log is open.
   *
   * @throws CorruptLogException if the log is corrupt, or is gone while the cluster relies on it
   * @throws KafkaStorageException if the disk is full, or the directory has failed or fails now
   */
  public PartitionLog openOrCreate(TopicIdPartition id, LogConfig config, Opening opening)
      throws IOException {
    return logs.openOrCreate(
        id, config, epochs.isRestoredCopy() ? opening.withUnsyncedRecords() : opening);
  }

  /**
   * Closes a log if it is open, and loads it again. It neither creates the log nor truncates its
   * tail.
   *
   * @param leaderEpoch the partition's current leader epoch
   * @param readAll whether to verify every batch, as for a log that was found corrupt
   * @throws CorruptLogException if the log is not intact
   * @throws KafkaStorageException if the disk is full, or the directory has failed
   */
  public PartitionLog reopen(
      TopicIdPartition id, LogConfig config, int leaderEpoch, boolean readAll) throws IOException {
    return logs.reopen(id, config, leaderEpoch, readAll);
  }

  /**
   * Checks that a log's folder still exists.
   *
   * @throws CorruptLogException if the folder is gone
   */
  public void checkFolder(TopicIdPartition id) throws IOException {
    logs.checkFolder(id);
  }

  /**
   * Closes a damaged log and begins its repair. The slow steps of the returned repair need no lock
   * of this directory.
   *
   * @param leaderEpoch the partition's current leader epoch
   * @param suspect the offsets in which damage was found
   * @param minEndOffset the offset up to which the log is known to have had records
   * @throws KafkaStorageException if the disk is full, or the directory has failed
   */
  public LogRepair beginRepair(
      TopicIdPartition id,
      LogConfig config,
      int leaderEpoch,
      OffsetRange suspect,
      long minEndOffset)
      throws IOException {
    return logs.beginRepair(id, config, leaderEpoch, suspect, minEndOffset);
  }

  /**
   * Rewrites a damaged log with the batches that its repair has copied, and opens the log. Offsets
   * that are still missing are skipped.
   *
   * @param isLossAccepted whether an operator has accepted the loss of those offsets. Otherwise the
   *     cluster's status reports the loss
   * @throws CorruptLogException if the log has further damage that the repair's survey did not
   *     cover
   * @throws KafkaStorageException if the disk is full, or the directory has failed
   */
  public PartitionLog finishRepair(
      TopicIdPartition id, LogConfig config, LogRepair repair, boolean isLossAccepted)
      throws IOException {
    return logs.finishRepair(id, config, repair, isLossAccepted);
  }

  /**
   * Returns a source of a log's readable batches, from which another replica can repair itself. The
   * log need not be open. Empty if the log has no folder here.
   *
   * @param leaderEpoch the partition's current leader epoch
   * @param isInSync whether the replica is in the ISR or the ELR. Otherwise it may be copying its
   *     log again, and the source also offers the files that it has set aside
   */
  public Optional<BatchSource> repairSourceOf(
      TopicIdPartition id, int leaderEpoch, boolean isInSync) throws IOException {
    return logs.repairSourceOf(id, leaderEpoch, isInSync);
  }

  /**
   * Records that the metadata assigned a log to this directory before this startup, although its
   * folder was not found. An old checkpoint entry without a topic ID then counts as evidence of
   * that log.
   */
  public void recordExpectedLog(TopicIdPartition id) {
    files.offsetCheckpoints().adoptEntryWithoutId(id);
  }

  long knownEndOffset(TopicIdPartition id) {
    return logs.knownEndOffset(id);
  }

  /**
   * Transfers a log's checkpoint entries from another data directory, out of which an operator has
   * moved the log's folder by hand.
   */
  void adoptCheckpoints(TopicIdPartition id, LogDirectory from) throws IOException {
    if (!from.files.offsetCheckpoints().hasEntryById(id)
        || from.hasPartition(id)
        || from.disk.exists(from.files.folders().futureFolderOf(id))) {
      return;
    }
    CheckpointedOffsets known =
        from.files.offsetCheckpoints().offsetsOf(id, from.files.watermarks().highWatermarkOf(id));
    if (!files.offsetCheckpoints().hasAllEntries(id)
        && from.files.offsetCheckpoints().hasAllEntries(id)) {
      files.offsetCheckpoints().put(id, known.startOffset(), known.recoveryPoint());
      files.watermarks().put(id, known.highWatermark());
      services.scheduleCheckpoint();
    }
    from.logs.folders().markMovedOut(id, known.startOffset(), known.highWatermark());
    from.logs.folders().removeFromCheckpoints(id);
  }

  /**
   * Schedules the removal of the folders that recovery or a truncation has set aside for a deleted
   * topic. Stray folders are not affected. The folders are kept if a replica merely moves to
   * another node.
   */
  public void deleteSetAsideFoldersOf(String topic) {
    services.schedule(0, () -> services.setAsideFolders().removeAllOf(topic));
  }

  @Override
  public Optional<OffsetRange> nextUnacceptedLoss(TopicIdPartition id, long offset) {
    return services.setAsideFolders().nextUnacceptedLoss(id, offset);
  }

  /**
   * Returns the folders with files that recovery or a truncation has set aside, the newest first.
   * Never blocks.
   */
  public List<DamagedFolders.Damaged> setAsideFolders() {
    return services.setAsideFolders().all();
  }

  /**
   * Durably records a loss of which there are no files, as one of the {@link #setAsideFolders}.
   *
   * @param reason sentences for the operator
   */
  public void reportLoss(TopicIdPartition id, String reason) throws IOException {
    SetAsideFiles note = services.setAsideFolders().forLoss(id, reason);
    note.createFolder();
    note.finish();
  }

  /**
   * Durably marks the loss that a set-aside folder reports as accepted by an operator. The
   * housekeeper does the work and completes the future.
   */
  public CompletableFuture<Void> acceptLoss(Path folder) {
    CompletableFuture<Void> accepted = new CompletableFuture<>();
    services.schedule(
        0,
        () -> {
          try {
            services.setAsideFolders().acceptLoss(folder);
            accepted.complete(null);
          } catch (IOException e) {
            accepted.completeExceptionally(
                new KafkaStorageException("%s cannot be changed: %s".formatted(folder, e), e));
          }
        });
    return accepted;
  }

  /**
   * Closes a partition's log and renames its folder at once. The files are deleted after the
   * topic's {@code file.delete.delay.ms}.
   */
  public void delete(TopicIdPartition id) throws IOException {
    logs.delete(id);
  }

  /** Returns whether this directory has the unfinished copy of a move. Reads the disk. */
  public boolean hasFutureLog(TopicIdPartition id) throws IOException {
    return logs.hasFutureLog(id);
  }

  /**
   * Deletes the unfinished copy of a move, before the partition's own log is opened in this
   * directory. Its checkpointed offsets stay, because they show how far the partition's log went.
   */
  public void deleteSupersededFutureLog(TopicIdPartition id) throws IOException {
    logs.deleteSupersededFutureLog(id);
  }

  void deleteMovedOut(PartitionLog log) throws IOException {
    logs.deleteMovedOut(log);
  }

  /**
   * Removes the checkpoint entries of logs that have moved to another data directory. Until then, a
   * restart that finds such a log nowhere reports it as lost, and does not create it empty.
   *
   * @param isKnown tests whether the cluster metadata names a log's new directory
   */
  public void forgetMovedLogs(Predicate<TopicIdPartition> isKnown) throws IOException {
    logs.forgetMovedOut(isKnown);
  }

  /**
   * Closes a corrupt log, and renames its folder to a set-aside folder, which {@link
   * #setAsideFolders} then lists.
   *
   * @param reason sentences for the operator
   * @return the folder's new path, or empty if the log had no folder
   */
  public Optional<Path> setCorruptAside(TopicIdPartition id, String reason) throws IOException {
    return logs.setCorruptAside(id, reason);
  }

  /**
   * Renames the folder of a partition that is not open to a stray name. Its files stay until an
   * operator decides about them.
   */
  public void setAside(StoredPartition stored) throws IOException {
    logs.folders().setAsideAsStray(stored);
    strays.onStrayAdded();
  }

  /**
   * Renames the folder of a partition that is not open to an obsolete stray, which the node deletes
   * later. See {@link StrayFolders#listObsoleteStrays}.
   */
  public void setAsideAsObsolete(StoredPartition stored) throws IOException {
    logs.folders().setAsideAsObsolete(stored);
    strays.onStrayAdded();
  }

  public void deleteStray(StoredPartition stray) throws IOException {
    logs.folders().deleteStray(stray);
  }

  public StrayFolders strayFolders() {
    return new StrayFolders(disk, path);
  }

  /**
   * Returns the last count of stray folders, whose partitions the metadata does not assign to this
   * node. Never blocks.
   */
  public StrayCount.Strays strays() {
    return strays.lastCount();
  }

  /**
   * Returns whether the directory still contains Apache Kafka's files from before a takeover. The
   * result may be a few seconds old. Never blocks.
   */
  public boolean keepsKafkaFiles() {
    return keepsKafkaFiles;
  }

  private void refreshFolderLists() throws IOException {
    keepsKafkaFiles = keepsKafkaFiles && KafkaFiles.existIn(disk, path);
    services.setAsideFolders().refreshAndEnforceLimits();
    strays.recount();
  }

  private void writeRecoveryCheckpoints() throws IOException {
    List<NotWrittenException> postponed = new ArrayList<>();
    Set<TopicIdPartition> later = PostponedLogs.select(logs.all());
    runOnEachLog(
        logs.all(),
        log -> {
          // Writes the indexes and snapshots that were postponed while the disk was full.
          log.sealRolledSegments().ifPresent(postponed::add);
          if (later.contains(log.id())) {
            log.parts().maintenance().fsyncRolledSegments();
          } else {
            log.writeRecoveryFiles();
          }
          log.parts().maintenance().makeStartRecoverable();
        });
    stamp.renew();
    services.checkpoint();
    replenishReserve();
    if (!postponed.isEmpty()) {
      throw postponed.getFirst();
    }
  }

  private void replenishReserve() throws IOException {
    if (failure().isEmpty() && services.spaceGuard().hasAmpleSpace()) {
      reserve.replenish();
    }
  }

  private void writeWatermarks() throws IOException {
    if (failure().isEmpty()) {
      files.watermarks().write(logs.checkpointedLogs());
    }
  }

  /**
   * Closes idle files and tidies set-aside folders. It also applies retention ahead of the regular
   * check to tiered logs and, on a full disk, to logs with deleted records. Then it rolls the
   * segments that are due for upload or compaction.
   */
  private void closeIdleFilesAndFreeSpace() throws IOException {
    services.openFiles().closeIdle();
    services.tailCache().freeIdle();
    refreshFolderLists();
    List<PartitionLog> trimmed =
        logs.all().stream()
            .filter(log -> log.parts().segments().state().hasDeletedRecords())
            .toList();
    if (!trimmed.isEmpty() && services.spaceGuard().checkFull()) {
      applyRetention(trimmed, /* rollsForUpload= */ false);
    }
    List<PartitionLog> due = new ArrayList<>();
    List<PartitionLog> tiered = logs.all().stream().filter(log -> log.config().isTiered()).toList();
    runOnEachLog(
        tiered,
        log -> {
          if (log.parts().retention().hasSegmentToRemove()) {
            due.add(log);
          }
        });
    applyRetention(due, /* rollsForUpload= */ false);
    runOnEachLog(
        logs.all().stream()
            .filter(log -> log.config().isTiered() || log.config().hasCompactionDeadline())
            .toList(),
        log -> log.parts().retention().rollIfDue(retentionCheckIntervalMs));
  }

  /**
   * Returns whether the cleaner has stopped compacting this log because of an error. Never blocks.
   */
  public boolean isUncleanable(PartitionLog log) {
    return log.config().isCompacted()
        && cleaner.filter(it -> it.isUncleanable(log.parts())).isPresent();
  }

  /**
   * Returns a report that explains why retention and compaction have not removed the log's oldest
   * records. Never blocks.
   */
  public PartitionRetention explainRetention(PartitionLog log) {
    long sinceCheckMs =
        TimeUnit.NANOSECONDS.toMillis(services.world().clock().nanoTime() - retentionCheckedNanos);
    return new RetentionAnalysis(log.parts(), cleaner)
        .report(Math.max(0, retentionCheckIntervalMs - sinceCheckMs));
  }

  void runRetentionCheck() throws IOException {
    retentionCheckedNanos = services.world().clock().nanoTime();
    applyRetention(logs.all(), /* rollsForUpload= */ true);
  }

  private interface Work {
    void run(PartitionLog log) throws IOException;
  }

  /**
   * Runs a task on each log. A log that is corrupt or lacks disk space does not stop the task on
   * the other logs.
   *
   * @throws NotWrittenException after all logs were processed, if one of them lacked disk space
   */
  private static void runOnEachLog(Iterable<PartitionLog> logs, Work work)
      throws NotWrittenException {
    Optional<NotWrittenException> full = Optional.empty();
    for (PartitionLog log : logs) {
      try {
        log.runHandlingIoErrors(() -> work.run(log));
      } catch (NotWrittenException e) {
        full = Optional.of(e);
      }
    }
    if (full.isPresent()) {
      throw full.get();
    }
  }

  /**
   * Removes the records that the topics' retention settings no longer keep. One checkpoint records
   * the new start offsets of all logs.
   */
  private void applyRetention(Iterable<PartitionLog> logs, boolean rollsForUpload)
      throws IOException {
    List<PartitionLog> raised = new ArrayList<>();
    try {
      runOnEachLog(
          logs,
          log -> {
            if (log.raiseStartByRetention(rollsForUpload)) {
              raised.add(log);
            }
          });
    } finally {
      // This also runs after an error, because a full disk needs the space.
      if (!raised.isEmpty()) {
        // A segment's files may be removed only after the higher log start offset is durable.
        services.checkpoint();
        runOnEachLog(raised, PartitionLog::removeSegmentsBelowStart);
      }
    }
  }

  /**
   * Fsyncs and closes all logs, writes the clean shutdown marker if that succeeded, and releases
   * the directory's lock.
   */
  @Override
  public void close() throws IOException {
    try {
      logs.shutDown(this::closeAll);
    } catch (NotWrittenException e) {
      LOG.warn("The shutdown is not clean, so the restart runs recovery: {}", e.getMessage());
    } finally {
      directoryLock.close();
    }
  }

  /**
   * At a clean shutdown, clears the failure marker and drops outdated entries from the list of
   * topics with deferred fsync. This requires that all logs were opened and fsynced, which is not
   * so after an aborted startup.
   */
  private void clearCrashMarkers() throws IOException {
    Set<Uuid> unflushed = logs.deferredFsyncTopics();
    boolean areOthersKnown = !deferredFsyncTopics().equals(Optional.of(unflushed));
    if ((areOthersKnown || files.failure().existedAtStartup()) && areAllStoredLogsOpen()) {
      files.deferredFsyncTopics().retainOnly(unflushed);
      files.failure().clear();
    }
  }

  private void closeAll() throws IOException {
    cleaner.ifPresent(Cleaner::stop);
    services.stop();
    boolean areOnDisk = LogCloser.closeAll(services.world(), logs.all());
    failure.awaitFailureHandled();
    if (areOnDisk && failure().isEmpty()) {
      files.offsetCheckpoints().addMissingRecoveryPoints(files.folders().listPartitionsByName());
      stamp.renew();
      services.checkpoint();
      files.watermarks().write(logs.checkpointedLogs());
      clearCrashMarkers();
      // The journal is removed first, so a journal beside a clean shutdown marker always comes from
      // a copy of the directory.
      if (journal.removeIfFsynced()) {
        epochs.writeCleanShutdownMarker();
      }
    }
  }
}
