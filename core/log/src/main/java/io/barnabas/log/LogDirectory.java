package io.barnabas.log;

import static io.barnabas.world.tasks.BackgroundTask.CHECKPOINTS;
import static io.barnabas.world.tasks.BackgroundTask.RETENTION;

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
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One data directory, on one disk, with its flusher, housekeeper and cleaner. Thread-safe. */
public final class LogDirectory implements DataDirectory, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

  /** A file that was not used for so long, or up to twice that, is closed. */
  private static final long IDLE_FILE_MS = 5_000;

  /** How long after a start disk space is reserved. The start itself has more urgent writes. */
  private static final long RESERVE_DELAY_MS = 3_000;

  private final WatchedDisk disk;
  private final Path path;
  private final Closeable held;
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

  /** When the last retention check began, or the directory was opened. */
  private volatile long retentionCheckedNanos;

  private LogDirectory(
      World world, Path path, LogDirectoryOptions options, JournalMarker mark, Closeable held)
      throws IOException {
    this.path = path;
    this.held = held;
    retentionCheckIntervalMs = options.retentionCheckIntervalMs();
    disk = new WatchedDisk(world.disk(), world.clock());
    reserve = new ReservedSpace(disk.unwatched(), path);
    reserve.open();
    // A killed process may have renamed or removed a folder and not fsynced that. A later power
    // loss would bring it back, and with it a partition that has moved since.
    disk.fsyncDirectory(path);
    stamp = new DirectoryStamp(world, disk, path);
    JournalReplay.Outcome replay = replay(world, mark, stamp.isMixed());
    boolean wasClean = !replay.isMixed() && BrokerEpochs.isLeftIn(disk, path);
    files = DirectoryFiles.read(disk, path, wasClean);
    if (replay.isMixed() || !replay.isWhole()) {
      new UntrustedFiles(disk, path, files, reserve).setAside(world, replay.isMixed());
    }
    JournalReplay.remove(disk, path, mark);
    stamp.renew();
    seen = SeenMetadata.read(disk, path);
    epochs = new BrokerEpochs(disk, path);
    strays = new StrayCount(disk, path);
    keepsKafkaFiles = KafkaFiles.areIn(disk, path);
    failure = new DirectoryFailure(world, path, this::afterFailure);
    journal = new Journal(world, disk, path, options.journal(), mark, failure::fail);
    services =
        new DirectoryServices(
            world, this, options, disk, files, failure, reserve, journal, this::checkpointed);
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

  private JournalReplay.Outcome replay(World world, JournalMarker mark, boolean isMixed)
      throws IOException {
    FailureMarker failed = new FailureMarker(disk, path);
    try {
      return new JournalReplay(world, disk, path, new PartitionFolders(disk, path)::mayBeOf)
          .run(mark, isMixed, reserve, failed.isFound());
    } catch (NotWrittenException e) {
      throw e;
    } catch (IOException e) {
      markAsFailed(failed);
      throw e;
    }
  }

  private Iterator<CheckpointedLog> checkpointed() {
    return logs.checkpointed().iterator();
  }

  /**
   * Takes a directory, making it if it is not there, and starts its threads.
   *
   * @throws DirectoryInUseException if another holds it
   */
  public static LogDirectory open(World world, Path directory, LogDirectoryOptions options)
      throws IOException {
    return open(world, directory, options, JournalMarker.NONE);
  }

  /**
   * The same for a directory that releases without a journal may open, too.
   *
   * @param mark keeps them from that while it has a journal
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
    housekeeper.every(options.retentionCheckIntervalMs(), RETENTION, "segments", opened::clean);
    housekeeper.every(
        options.checkpointIntervalMs(), CHECKPOINTS, "recovery points", opened::makeRecoverable);
    housekeeper.every(
        options.watermarkIntervalMs(), CHECKPOINTS, "high watermarks", opened::writeWatermarks);
    housekeeper.every(IDLE_FILE_MS, RETENTION, "idle files", opened::freeResources);
    // This comes first, because the node reports no unaccepted loss until it has run.
    housekeeper.later(0, opened::tidy);
    housekeeper.later(0, opened.logs.folders()::removeDeletedFolders);
    housekeeper.later(RESERVE_DELAY_MS, opened::replenishReserve);
    return opened;
  }

  /** Takes what can change while it is open: how producers are forgotten and logs compacted. */
  public void change(LogDirectoryOptions changed) {
    services.change(changed);
    cleaner.ifPresent(each -> each.change(changed.cleaner()));
  }

  @Override
  public Path path() {
    return path;
  }

  /** Whether the directory was marked as restored from a backup when it was opened. */
  public boolean isRestoredCopy() {
    return epochs.isRestoredCopy();
  }

  /** Whether the last process that used the directory closed it cleanly. */
  public boolean wasCleanlyClosed() {
    return epochs.isLeft();
  }

  /**
   * The epoch of the broker that closed the directory cleanly; -1 if none did, or if that broker
   * was not registered.
   */
  public long leftWithEpoch() {
    return epochs.left();
  }

  /** The epoch of the broker that used it last; -1 if none did. */
  public long usedWithEpoch() {
    return epochs.used();
  }

  /**
   * The broker's starts whose registrations were begun since then, and not heard of: the directory
   * is theirs, too.
   */
  public Set<Uuid> begunRegistrations() {
    return epochs.begun();
  }

  /** As {@link #useWithEpoch}: a registration of this start of the broker begins. */
  public void beginRegistration(Uuid incarnation) throws IOException {
    note(() -> epochs.begin(incarnation));
  }

  /**
   * From now on a broker uses it with this epoch; a power loss does not undo that.
   *
   * @throws IOException if the disk is full: nothing changed
   * @throws KafkaStorageException if the directory has failed
   */
  public void useWithEpoch(long epoch) throws IOException {
    note(() -> epochs.use(epoch));
  }

  /** What a standalone node had noted before this start. */
  public Optional<SeenMetadata> seenMetadata() {
    return seen;
  }

  /** As {@link SeenMetadata#write}; fails as {@link #useWithEpoch}. */
  public void seeMetadata(SeenMetadata metadata) throws IOException {
    note(() -> metadata.write(disk, path));
  }

  private void note(ReservedSpace.Writing writing) throws IOException {
    try {
      reserve.write(writing);
    } catch (NotWrittenException e) {
      throw e;
    } catch (IOException e) {
      throw failure.fail(e);
    }
  }

  /**
   * The topics of which a crash may have lost, or may lose, what was acknowledged here: their
   * flush.messages is, or was, not 1. Empty if it can be any topic.
   */
  public Optional<Set<Uuid>> deferredFsyncTopics() {
    return files.unflushed().known();
  }

  /**
   * For how many nanoseconds the disk has not responded to the oldest call that is under way; 0 if
   * none is. Any thread, never waits.
   */
  public long busyNanos() {
    return disk.busyNanos();
  }

  /** As {@link WatchedDisk#slowestNanos}. */
  public long slowestNanos() {
    return disk.slowestNanos();
  }

  @Override
  public Optional<IOException> failure() {
    return failure.get();
  }

  /** Calls back once when the directory has failed; at once if it has already. Must not block. */
  public void onFailure(Consumer<IOException> listener) {
    failure.onFailure(listener);
  }

  /** Has one listener hear of corruption that is found from now on. */
  public void onCorruption(CorruptionListener listener) {
    services.onCorruption(listener);
  }

  DirectoryServices services() {
    return services;
  }

  DiskSpaceGuard room() {
    return services.room();
  }

  /**
   * Whether a partition has files here.
   *
   * @throws KafkaStorageException if the directory has failed, of which this may be the first sign
   */
  boolean has(TopicIdPartition id) {
    try {
      return logs.folders().has(id);
    } catch (IOException e) {
      throw failure.unseen(e);
    }
  }

  /**
   * Opens a copy that is to take a partition's place, making it if it is not there.
   *
   * @throws KafkaStorageException as {@link #openOrCreate}
   */
  PartitionLog openFuture(TopicIdPartition id, LogConfig config) throws IOException {
    return logs.openFuture(id, config);
  }

  /** Fsyncs an open copy and closes it; from then on it is the partition, whatever happens. */
  void promote(TopicIdPartition id) throws IOException {
    logs.promote(id);
  }

  /** Removes a copy, if there is one. */
  public void dropFuture(TopicIdPartition id) throws IOException {
    logs.dropFuture(id);
  }

  /** Removes the copies and the empty folders that name no topic: they were hardly begun. */
  public void dropUnfinished() throws IOException {
    logs.dropUnfinished();
  }

  /**
   * The partitions of which there is a copy that has not taken their place.
   *
   * @throws KafkaStorageException as {@link #search}
   */
  public List<StoredPartition> futures() {
    try {
      return files.folders().futures();
    } catch (IOException e) {
      throw failure.unseen(e);
    }
  }

  /**
   * As {@link #stored}, for a start, which must not overlook any of them.
   *
   * @throws KafkaStorageException if it cannot be read, which fails it, or too many files are open
   */
  public List<StoredPartition> search() {
    try {
      return stored();
    } catch (IOException e) {
      throw failure.unseen(e);
    }
  }

  /** How many partitions are on disk now, whether they are open or not. */
  int countPartitions() {
    try {
      return files.folders().named().size();
    } catch (IOException e) {
      throw failure.unseen(e);
    }
  }

  /** Whether nothing is left that a start found and did not write anew. */
  private boolean areAllOpen() throws IOException {
    Set<TopicIdPartition> open =
        logs.all().stream().map(PartitionLog::id).collect(Collectors.toSet());
    return stored().stream().map(StoredPartition::id).allMatch(open::contains);
  }

  private void afterFailure() {
    journal.end();
    logs.all().forEach(PartitionLog::failWaiters);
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

  /** The partitions that are on disk now; one that does not say which it is is left out. */
  public List<StoredPartition> stored() throws IOException {
    return files.folders().stored();
  }

  /** Opens or creates a log with {@link Opening#STANDALONE}. */
  public PartitionLog openOrCreate(TopicIdPartition id, LogConfig config) throws IOException {
    return openOrCreate(id, config, Opening.STANDALONE);
  }

  /**
   * Opens a partition's log, recovering or making it; the same object while it is open.
   *
   * @throws CorruptLogException if it is corrupt, or is gone while the cluster relies on it
   * @throws KafkaStorageException if the disk has no space for it now, or the directory has failed,
   *     of which this may be the first sign
   */
  public PartitionLog openOrCreate(TopicIdPartition id, LogConfig config, Opening opening)
      throws IOException {
    return logs.openOrCreate(
        id, config, epochs.isRestoredCopy() ? opening.withoutDoubts() : opening);
  }

  /**
   * Opens a log again without creating it or changing its tail. What was open of it is closed.
   *
   * @param leaderEpoch of the partition
   * @param readAll whether every batch is checked, as for a log that was found corrupt
   * @throws CorruptLogException if it is not intact
   * @throws KafkaStorageException as {@link #openOrCreate}
   */
  public PartitionLog reopen(
      TopicIdPartition id, LogConfig config, int leaderEpoch, boolean readAll) throws IOException {
    return logs.reopen(id, config, leaderEpoch, readAll);
  }

  /**
   * Checks that a log's folder is still there.
   *
   * @throws CorruptLogException if it is gone
   */
  public void checkFolder(TopicIdPartition id) throws IOException {
    logs.checkFolder(id);
  }

  /**
   * Closes a damaged log for a repair, whose slow steps need no lock of this directory.
   *
   * @param leaderEpoch of the partition
   * @param suspect the offsets in which damage was found
   * @param leastEndOffset as {@link LogDirectories#knownEndOffset}
   * @throws KafkaStorageException as {@link #openOrCreate}
   */
  public LogRepair beginRepair(
      TopicIdPartition id,
      LogConfig config,
      int leaderEpoch,
      OffsetRange suspect,
      long leastEndOffset)
      throws IOException {
    return logs.beginRepair(id, config, leaderEpoch, suspect, leastEndOffset);
  }

  /**
   * Rewrites a log after its survey, and opens it. Offsets that are still missing are skipped.
   *
   * @param isLossAccepted whether an operator has accepted that. Otherwise the status reports it
   * @throws CorruptLogException if the log has further damage that the survey did not cover
   * @throws KafkaStorageException as {@link #openOrCreate}
   */
  public PartitionLog finishRepair(
      TopicIdPartition id, LogConfig config, LogRepair repair, boolean isLossAccepted)
      throws IOException {
    return logs.finishRepair(id, config, repair, isLossAccepted);
  }

  /**
   * The readable batches of a log, whether it is open or not; empty if it has no folder here.
   *
   * @param leaderEpoch of the partition
   * @param isInSync whether the replica is in the ISR or the ELR. Otherwise it may be copying its
   *     log again, and also offers the files that it has set aside for that
   */
  public Optional<BatchSource> batchesOf(TopicIdPartition id, int leaderEpoch, boolean isInSync)
      throws IOException {
    return logs.batchesOf(id, leaderEpoch, isInSync);
  }

  /** Notes that the metadata had a log here before this start, and no folder of it was found. */
  public void expect(TopicIdPartition id) {
    files.bounds().claim(id);
  }

  long knownEndOffset(TopicIdPartition id) {
    return logs.knownEndOffset(id);
  }

  /** Takes another directory's checkpoints of a log whose folder was moved from there by hand. */
  void takeCheckpoints(TopicIdPartition id, LogDirectory from) throws IOException {
    if (!from.files.bounds().has(id)
        || from.has(id)
        || from.disk.exists(from.files.folders().future(id))) {
      return;
    }
    if (!files.bounds().has(id)) {
      CheckpointedOffsets known = from.files.bounds().of(id, from.files.watermarks().of(id));
      files.bounds().put(id, known.startOffset(), known.recoveryPoint());
      files.watermarks().put(id, known.highWatermark());
      services.checkpointSoon();
    }
    from.logs.folders().forget(id);
  }

  /** Removes what was set aside of a topic that is deleted. A replica that moves away leaves it. */
  public void deleteDamaged(String topic) {
    services.later(0, () -> services.damaged().removeAllOf(topic));
  }

  @Override
  public Optional<OffsetRange> unreadableFrom(TopicIdPartition id, long offset) {
    return services.damaged().unreadableFrom(id, offset);
  }

  /** The folders with files that were set aside, the newest first. Never waits. */
  public List<DamagedFolders.Damaged> damaged() {
    return services.damaged().all();
  }

  /** Marks the loss in one of the {@link #damaged} folders as accepted, durably. Never waits. */
  public CompletableFuture<Void> acceptLoss(Path folder) {
    CompletableFuture<Void> accepted = new CompletableFuture<>();
    services.later(
        0,
        () -> {
          try {
            services.damaged().acceptLoss(folder);
            accepted.complete(null);
          } catch (IOException e) {
            accepted.completeExceptionally(
                new KafkaStorageException("%s cannot be changed: %s".formatted(folder, e), e));
          }
        });
    return accepted;
  }

  /** Takes a partition away at once; its files go after the topic's file.delete.delay.ms. */
  public void delete(TopicIdPartition id) throws IOException {
    logs.delete(id);
  }

  /**
   * Takes a partition's corrupt files out of the way, and keeps them among the {@link #damaged}.
   *
   * @param reason sentences for the operator
   * @return where they are now; empty if there were none
   */
  public Optional<Path> setCorruptAside(TopicIdPartition id, String reason) throws IOException {
    return logs.setCorruptAside(id, reason);
  }

  /** Takes a partition that is not open out of the way; its files stay, for people to decide. */
  public void setAside(StoredPartition stored) throws IOException {
    logs.folders().setAside(stored);
    strays.added();
  }

  /** As {@link #setAside}, but the folder is then among {@link StrayFolders#obsolete}. */
  public void setAsideAsObsolete(StoredPartition stored) throws IOException {
    logs.folders().setAsideAsObsolete(stored);
    strays.added();
  }

  public void deleteStray(StoredPartition stray) throws IOException {
    logs.folders().deleteStray(stray);
  }

  public StrayFolders strayFolders() {
    return new StrayFolders(disk, path);
  }

  /** The folders of partitions that the cluster does not have on this node. Never waits. */
  public StrayCount.Strays strays() {
    return strays.last();
  }

  /** Whether it has {@link KafkaFiles}, as of a few seconds ago. Never waits. */
  public boolean keepsKafkaFiles() {
    return keepsKafkaFiles;
  }

  private void tidy() throws IOException {
    keepsKafkaFiles = keepsKafkaFiles && KafkaFiles.areIn(disk, path);
    services.damaged().tidy();
    strays.count();
  }

  private void makeRecoverable() throws IOException {
    List<NotWrittenException> postponed = new ArrayList<>();
    onEach(
        logs.all(),
        log -> {
          // What was put off when the disk was full.
          log.seal().ifPresent(postponed::add);
          log.makeRecoverable();
        });
    stamp.renew();
    services.checkpoint();
    replenishReserve();
    if (!postponed.isEmpty()) {
      throw postponed.getFirst();
    }
  }

  private void replenishReserve() throws IOException {
    if (failure().isEmpty() && services.room().isAmple()) {
      reserve.replenish();
    }
  }

  private void writeWatermarks() throws IOException {
    if (failure().isEmpty()) {
      files.watermarks().write(logs.checkpointed());
    }
  }

  /**
   * Closes idle files. Tiered logs, and deleted records on a full disk, do not wait for the
   * retention check.
   */
  private void freeResources() throws IOException {
    services.openFiles().closeIdle();
    tidy();
    if (services.room().isFull()) {
      applyRetention(
          logs.all().stream()
              .filter(log -> log.parts().segments().state().hasDeletedRecords())
              .toList(),
          /* rollsForUpload= */ false);
    }
    List<PartitionLog> due = new ArrayList<>();
    List<PartitionLog> tiered =
        logs.all().stream().filter(log -> log.config().localRetention().isPresent()).toList();
    onEach(
        tiered,
        log -> {
          if (log.parts().retention().hasSegmentToRemove()) {
            due.add(log);
          }
        });
    applyRetention(due, /* rollsForUpload= */ false);
    onEach(tiered, log -> log.parts().retention().rollIfIdle(retentionCheckIntervalMs));
  }

  /** Whether the cleaner has given up on one of its logs. Never waits. */
  public boolean isUncleanable(PartitionLog log) {
    return log.config().compacted() && cleaner.filter(it -> it.isAside(log.parts())).isPresent();
  }

  /** What keeps the oldest records of one of its logs. Never waits. */
  public PartitionRetention retentionOf(PartitionLog log) {
    long sinceCheckMs =
        TimeUnit.NANOSECONDS.toMillis(services.world().clock().nanoTime() - retentionCheckedNanos);
    return new RetentionAnalysis(log.parts(), cleaner)
        .report(Math.max(0, retentionCheckIntervalMs - sinceCheckMs));
  }

  void clean() throws IOException {
    retentionCheckedNanos = services.world().clock().nanoTime();
    applyRetention(logs.all(), /* rollsForUpload= */ true);
  }

  private interface Work {
    void run(PartitionLog log) throws IOException;
  }

  /**
   * Runs work on logs. A log that is corrupt or has no space does not stop the work on the others.
   *
   * @throws NotWrittenException at the end, if a log had no space
   */
  private static void onEach(Iterable<PartitionLog> logs, Work work) throws NotWrittenException {
    Optional<NotWrittenException> full = Optional.empty();
    for (PartitionLog log : logs) {
      try {
        log.attempt(() -> work.run(log));
      } catch (NotWrittenException e) {
        full = Optional.of(e);
      }
    }
    if (full.isPresent()) {
      throw full.get();
    }
  }

  /**
   * Removes the records that the topics' settings no longer keep, with one checkpoint for all logs.
   */
  private void applyRetention(Iterable<PartitionLog> logs, boolean rollsForUpload)
      throws IOException {
    List<PartitionLog> raised = new ArrayList<>();
    try {
      onEach(
          logs,
          log -> {
            if (log.raiseStartByRetention(rollsForUpload)) {
              raised.add(log);
            }
          });
    } finally {
      // Also after an error: a full disk needs the space.
      if (!raised.isEmpty()) {
        // The files of a segment may go only once its log's higher start is on disk.
        services.checkpoint();
        onEach(raised, PartitionLog::removeBelowStart);
      }
    }
  }

  /**
   * Fsyncs and closes all logs and marks the directory as closed in good order, by the broker that
   * used it last.
   */
  @Override
  public void close() throws IOException {
    try {
      logs.end(this::closeAll);
    } catch (NotWrittenException e) {
      LOG.warn("The shutdown is not clean, so the restart runs recovery: {}", e.getMessage());
    } finally {
      held.close();
    }
  }

  /**
   * Forgets what a crash or a failure may have done to logs once all of them are on disk. A start
   * that ends early has not even opened them.
   */
  private void forgetFailures() throws IOException {
    Set<Uuid> unflushed = logs.deferredFsyncTopics();
    boolean areOthersKnown = !deferredFsyncTopics().equals(Optional.of(unflushed));
    if ((areOthersKnown || files.failure().isFound()) && areAllOpen()) {
      files.unflushed().retain(unflushed);
      files.failure().clear();
    }
  }

  private void closeAll() throws IOException {
    cleaner.ifPresent(Cleaner::stop);
    services.stop();
    boolean areOnDisk = LogCloser.closeAll(services.world(), logs.all());
    failure.awaitTold();
    if (areOnDisk && failure().isEmpty()) {
      files.bounds().noteUnchecked(files.folders().named());
      stamp.renew();
      services.checkpoint();
      files.watermarks().write(logs.checkpointed());
      forgetFailures();
      // In this order, a journal beside the marker of a clean stop always comes from a copy.
      if (journal.remove()) {
        epochs.leave();
      }
    }
  }
}
