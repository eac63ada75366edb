package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.directory.DamagedFolders;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.producer.ProducerTimes;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.world.Disk.OpenDirectory;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Durably truncates a log, while it holds all of the log's locks. It lowers the checkpoints first,
 * so that a full disk stops it before it removes any segment.
 */
public final class LogTruncation {
  private static final Logger LOG = LoggerFactory.getLogger(LogTruncation.class);

  /** The number of file descriptors that must be free before a truncation begins. */
  private static final int NEEDED_DESCRIPTORS = 8;

  private static final String SNAPSHOT = ".snapshot";

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogEpochs epochs;
  private final LogProducers producers;
  private final LogTransactions transactions;
  private final LogFlushes flushes;

  /**
   * The offset below which records are presumed to be acknowledged after a crash, whatever the high
   * watermark is.
   */
  private volatile long presumedEnd;

  LogTruncation(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogEpochs epochs,
      LogProducers producers,
      LogTransactions transactions,
      LogFlushes flushes) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.epochs = epochs;
    this.producers = producers;
    this.transactions = transactions;
    this.flushes = flushes;
  }

  /** What it means when a truncation removes acknowledged records. */
  private enum Removed {
    /** The records are lost, because the leader does not have them. */
    LOST,
    /** The leader has the records, and this replica will fetch them again. */
    FETCHED_AGAIN
  }

  /**
   * Treats all current records as possibly acknowledged, so that a truncation sets them aside
   * instead of deleting them. After a crash the checkpointed high watermark is seconds old, and
   * records above it may have been acknowledged.
   */
  public void presumeAcknowledged() {
    presumedEnd = segments.state().endOffset();
  }

  /**
   * Durably removes all records from an offset on. Acknowledged records among them are set aside
   * and reported as lost.
   */
  public void truncateTo(long offset, int leaderEpoch) throws IOException {
    truncateTo(offset, leaderEpoch, Removed.LOST);
  }

  /**
   * Durably removes all records from an offset on so that they can be fetched again. No loss is
   * reported, because the leader has them.
   */
  public void truncateEndToFetchAgain(long offset, int leaderEpoch) throws IOException {
    truncateTo(offset, leaderEpoch, Removed.FETCHED_AGAIN);
  }

  private void truncateTo(long offset, int leaderEpoch, Removed removed) throws IOException {
    runUnderAllLocks(
        leaderEpoch,
        () -> {
          LogState old = segments.state();
          if (offset >= old.endOffset()) {
            return;
          }
          if (offset < old.segments().getFirst().baseOffset) {
            runWithDescriptors(() -> emptyAndRestartAt(offset, Optional.empty(), removed));
          } else {
            runWithDescriptors(() -> truncate(old, offset, removed));
          }
        });
  }

  /**
   * Durably removes all records, and restarts the log at an offset with the producer state of the
   * optional snapshot.
   */
  public void truncateFullyAndStartAt(long offset, Optional<ByteBuffer> snapshot, int leaderEpoch)
      throws IOException {
    if (snapshot.isPresent() && !ProducerStates.isIntact(snapshot.get())) {
      throw new KafkaStorageException(
          "The producer snapshot for offset %s of %s is corrupt".formatted(offset, log.id));
    }
    runUnderAllLocks(
        leaderEpoch,
        () -> runWithDescriptors(() -> emptyAndRestartAt(offset, snapshot, Removed.LOST)));
  }

  /**
   * Durably removes all records and restarts the log at an offset, so that they can be fetched
   * again. No loss is reported.
   */
  public void truncateToFetchAgain(long offset, int leaderEpoch) throws IOException {
    runUnderAllLocks(
        leaderEpoch,
        () ->
            runWithDescriptors(
                () -> emptyAndRestartAt(offset, Optional.empty(), Removed.FETCHED_AGAIN)));
  }

  private void runUnderAllLocks(int leaderEpoch, Housekeeper.Task truncation) throws IOException {
    List<Runnable> truncatedWaiters = List.of();
    // All locks are needed, so that no running flush or seal describes the removed records
    // afterwards.
    log.maintenance.lock();
    log.flushing.lock();
    log.lock.lock();
    try {
      lifecycle.checkUsable();
      epochs.checkEpoch(leaderEpoch);
      truncation.run();
      LogInvariants.check(log, segments.state(), epochs, producers);
      presumedEnd = Math.min(presumedEnd, segments.state().endOffset());
      segments.enforceHeapLimit();
      truncatedWaiters = flushes.removeWaitersAbove(segments.state().endOffset());
    } catch (NotWrittenException e) {
      throw new KafkaStorageException(
          log.id
              + " cannot be truncated, because the disk is full or too many files are open: "
              + e.getMessage(),
          e);
    } catch (IOException e) {
      throw lifecycle.handleIoError(e);
    } finally {
      log.lock.unlock();
      log.flushing.unlock();
      log.maintenance.unlock();
    }
    truncatedWaiters.forEach(Runnable::run);
  }

  /**
   * Runs a truncation, unless the process is at its limit of open files. A truncation opens files
   * after its first change, and if it stops half-way, the data directory fails. So it waits if
   * other threads take the free descriptors meanwhile.
   */
  private void runWithDescriptors(Housekeeper.Task truncation) throws IOException {
    requireFreeDescriptors(NEEDED_DESCRIPTORS);
    log.disk.runWaitingForDescriptors(truncation);
  }

  private void requireFreeDescriptors(int count) throws IOException {
    if (count > 0) {
      try (OpenDirectory _ = log.disk.openDirectory(log.folder)) {
        requireFreeDescriptors(count - 1);
      } catch (TooManyFilesException e) {
        throw new NotWrittenException(log.folder, e);
      }
    }
  }

  private void truncate(LogState old, long offset, Removed removed) throws IOException {
    int keep = old.indexOf(offset);
    BatchCursor first = old.segments().get(keep).findBatch(offset, old.bytesOf(keep));
    long end = first == null ? offset : Math.min(offset, first.baseOffset());
    Segment cut = old.segments().get(keep);
    Optional<SetAsideFiles> aside = setAsideAcknowledgedRecords(old, end, removed);
    // The recovery point must not exceed the log end offset that a crash during the truncation
    // would leave.
    lowerCheckpoints(cut.baseOffset, lastBatchEndBelow(cut, end), aside);
    fsyncAndInvalidateJournal(old, keep);
    SegmentFiles.deleteIndexes(log.disk, log.folder, old.segments().get(keep).baseOffset);
    removeSegmentsFrom(old, keep + 1, aside, keep + 1);
    fsyncBefore(old, keep);
    rebuildActive(old, keep, offset);
  }

  /**
   * Returns the offset after a segment's last batch that ends below the given offset. It can be
   * lower than that offset, because compaction leaves gaps.
   */
  private static long lastBatchEndBelow(Segment segment, long offset) throws IOException {
    long end = segment.baseOffset;
    int from = offset > end ? segment.positionAtOrBefore(offset - 1) : 0;
    BatchCursor batch = segment.cursor(from, segment.size());
    while (batch.advance() && batch.lastOffset() < offset) {
      end = batch.lastOffset() + 1;
    }
    return end;
  }

  /**
   * Creates a set-aside folder if records that a truncation removes may have been acknowledged, and
   * copies those in the first affected segment into it. The caller moves the later segments into
   * the same folder.
   *
   * @throws NotWrittenException if the disk is full
   */
  private Optional<SetAsideFiles> setAsideAcknowledgedRecords(
      LogState old, long offset, Removed removed) throws IOException {
    long from = Math.max(offset, old.startOffset());
    long watermark = segments.replicatedEnd();
    if (from >= Math.max(watermark, Math.min(presumedEnd, old.endOffset())) || log.isFutureLog()) {
      return Optional.empty();
    }
    String truncated = "The offsets %s to %s were truncated".formatted(from, old.endOffset() - 1);
    DamagedFolders folders = log.directory.setAsideFolders();
    SetAsideFiles aside;
    if (removed == Removed.FETCHED_AGAIN) {
      aside = folders.forPartition(log.id, truncated + " to be fetched again. Nothing is lost.");
    } else if (from < watermark) {
      aside =
          folders.forLoss(
              log.id,
              "%s to match the leader's log. Those below %s were acknowledged."
                  .formatted(truncated, watermark));
    } else {
      // Most crashes of a leader leave such records, and they are rarely acknowledged ones.
      aside =
          folders.forPartition(
              log.id,
              truncated
                  + " to match the leader's log. A crash has left it unknown whether they were"
                  + " acknowledged.");
    }
    int index = old.indexOf(from);
    Segment segment = old.segments().get(index);
    BatchCursor first = segment.findBatch(from, old.bytesOf(index));
    if (first == null) {
      aside.createFolder();
    } else {
      aside.createFolderWithTail(segment, first.position(), first.baseOffset());
    }
    return Optional.of(aside);
  }

  /**
   * Fsyncs the segments that survive a truncation, and invalidates the log's journal entries so
   * that a replay cannot restore the truncated records.
   */
  private void fsyncAndInvalidateJournal(LogState old, int keep) throws IOException {
    fsyncBefore(old, keep + 1);
    if (segments.isFolderDirty()) {
      log.disk.fsyncDirectory(log.folder);
    }
    flushes.journal().invalidateAllEntries();
  }

  /**
   * Lowers the data directory's checkpoints of this log before a truncation.
   *
   * @param recoveryPoint the offset below which the truncation changes nothing
   * @param end the lowest log end offset that a crash during the truncation can leave
   * @throws NotWrittenException if the disk is full. No segment has changed
   */
  private void lowerCheckpoints(long recoveryPoint, long end, Optional<SetAsideFiles> aside)
      throws IOException {
    LogFlushes.DurableOffsets before = flushes.beginTruncation(recoveryPoint);
    try {
      log.directory.files().watermarks().lowerOffset(log.id.topicPartition(), end);
      log.directory.files().cleanerCheckpoint().lowerOffset(log.id.topicPartition(), end);
      log.directory.checkpoint();
    } catch (NotWrittenException e) {
      flushes.cancelTruncation(before);
      if (aside.isPresent()) {
        aside.get().cancel();
      }
      throw e;
    }
  }

  /**
   * Durably removes the segments from an index on, the newest first.
   *
   * @param firstAside the index from which on segments are moved into the set-aside folder, if
   *     there is one, instead of being deleted
   */
  private void removeSegmentsFrom(
      LogState old, int index, Optional<SetAsideFiles> aside, int firstAside) throws IOException {
    for (int i = old.segments().size() - 1; i >= index; i--) {
      // The segment is retired before its file is removed, because readers open the file by its
      // name.
      old.segments().get(i).retire();
      if (aside.isPresent() && i >= firstAside) {
        aside.get().moveSegment(log.folder, old.segments().get(i).baseOffset);
      } else {
        SegmentFiles.delete(log.disk, log.folder, old.segments().get(i).baseOffset);
      }
    }
    if (aside.isPresent()) {
      aside.get().finish();
      LOG.warn(
          "The truncated records of {} are set aside in {}",
          log.id.topicPartition(),
          aside.get().folder());
    }
    // The old producer times would make new producers at the same offsets look as if they had
    // expired.
    log.disk.delete(log.folder.resolve(ProducerTimes.FILE));
    segments.cancelSealingFrom(index - 1);
    log.disk.fsyncDirectory(log.folder);
  }

  /**
   * Fsyncs the dirty segments before an index. It begins with the oldest, because no segment may
   * become durable before an older segment.
   */
  private static void fsyncBefore(LogState old, int index) throws IOException {
    for (Segment segment : old.segments().subList(0, index)) {
      if (segment.isDirty()) {
        segment.fsync();
      }
    }
  }

  /**
   * Truncates a segment and reopens it as the active segment, with indexes that are rebuilt from
   * its remaining batches.
   */
  private void rebuildActive(LogState old, int index, long offset) throws IOException {
    Segment last = old.segments().get(index);
    // The old segment's readers keep its open file, which is shorter from now on.
    boolean held = last.retain();
    try {
      BatchCursor found = last.findBatch(offset, last.size());
      int bytes = found == null ? last.size() : found.position();
      Segment fresh = new Segment(log.disk, log.folder, last.baseOffset, last.createdMs());
      try {
        rebuildActive(old, index, offset, fresh, bytes);
      } finally {
        if (segments.state().active() != fresh) {
          fresh.retire();
        }
      }
    } finally {
      if (held) {
        last.release();
      }
    }
  }

  private void rebuildActive(LogState old, int index, long offset, Segment fresh, int bytes)
      throws IOException {
    Segment last = old.segments().get(index);
    long end = fresh.truncateAndReplace(last, offset, bytes, log.config().indexIntervalBytes());
    List<Segment> kept = new ArrayList<>(old.segments().subList(0, index));
    kept.add(fresh);
    fresh.file.enableIdleClosing(log.directory.openFiles());
    last.retire();
    ProducerTimes times = producers.lastSeenTimes();
    epochs.truncateFromEnd(end);
    LogState truncated = new LogState(kept, Math.min(old.startOffset(), end), end, bytes);
    producers.reload(truncated, times);
    segments.publishTruncated(truncated);
    transactions.markOutdatedIfUnsaved();
    flushes.completeTruncation(end);
  }

  private void emptyAndRestartAt(long offset, Optional<ByteBuffer> snapshot, Removed removed)
      throws IOException {
    LogState old = segments.state();
    long oldRecoveryStart = segments.recoveryStartOffset();
    Optional<SetAsideFiles> aside = setAsideAcknowledgedRecords(old, offset, removed);
    segments.publishTruncated(old.withStart(Math.min(offset, old.startOffset())));
    // A log that ends at offset 0 has nothing to lower in the checkpoints. A mirror restarts
    // thousands of such logs at once, and each checkpoint lists all logs.
    boolean isNewCopy = old.endOffset() == 0 && LeaderEpoch.eraOf(epochs.leaderEpoch()) > 0;
    try {
      if (isNewCopy) {
        log.directory.spaceGuard().claimSpaceForRecords(1);
      } else {
        raiseStartBeforeRestart(old, offset, snapshot);
        lowerCheckpoints(0, 0, aside);
      }
    } catch (NotWrittenException e) {
      segments.publishTruncated(old);
      segments.markRecoverableFrom(oldRecoveryStart);
      throw e;
    }
    flushes.journal().invalidateAllEntries();
    removeSegmentsFrom(old, 0, aside, old.indexOf(Math.max(offset, old.startOffset())) + 1);
    try {
      // This precedes the new segment, so that a crash cannot leave it without its producer state.
      prepareSnapshots(offset, snapshot);
    } catch (NotWrittenException e) {
      // The old segments are already gone, so this must not count as a write that changed nothing.
      throw new IOException(e.getMessage(), e);
    }
    Segment fresh = new Segment(log.disk, log.folder, offset, log.nowMs());
    fresh.file.fsync();
    log.disk.fsyncDirectory(log.folder);
    if (snapshot.isPresent()) {
      SegmentFiles.deleteSnapshotsBelow(log.disk, log.folder, offset);
    }
    fresh.file.enableIdleClosing(log.directory.openFiles());
    epochs.clear();
    producers.reset(snapshot);
    segments.publishTruncated(new LogState(List.of(fresh), offset, offset, 0));
    segments.markRecoverableFrom(offset);
    flushes.completeTruncation(offset);
    if (isNewCopy) {
      log.directory.scheduleCheckpoint();
      return;
    }
    try {
      log.directory.checkpoint();
    } catch (NotWrittenException e) {
      LOG.warn("The checkpoint is written later: {}", e.getMessage());
    }
  }

  /**
   * Raises the log start offset towards the offset of a restart, for the checkpoint that precedes
   * the removal of the records. A crash then cannot leave the log end offset below it. An in-sync
   * replica may be elected after that crash, and would use those offsets again.
   */
  private void raiseStartBeforeRestart(LogState old, long offset, Optional<ByteBuffer> snapshot)
      throws IOException {
    long start = Math.min(offset, old.endOffset());
    // A snapshot describes only an empty log at its own offset. A log that continues with old
    // records there would also hide from a tiered leader that they differ from the store's. In
    // that case the start offset is not raised. No offset is used twice, because a tiered leader
    // continues after the store's records.
    boolean mayRaise = snapshot.isEmpty() || offset == old.endOffset();
    if (mayRaise && start > segments.recoveryStartOffset()) {
      // Recovery must not use the producer state of the old records once they are gone.
      prepareSnapshots(start, snapshot);
      log.disk.fsyncDirectory(log.folder);
      var _ = segments.raiseStart(start);
      segments.markRecoverableFrom(start);
    }
  }

  /**
   * Makes the snapshot of a restart the log's newest, or deletes all snapshots if the restart has
   * none. Older snapshots stay beside it: if a crash interrupts the restart, only they have the
   * producers of the records in tiered storage.
   */
  private void prepareSnapshots(long offset, Optional<ByteBuffer> snapshot) throws IOException {
    String own = Segment.name(offset, SNAPSHOT);
    if (snapshot.isPresent()) {
      log.directory.writeUsingReserveIfFull(
          () -> AtomicFiles.replace(log.disk, log.folder.resolve(own), snapshot.get()));
    }
    for (Path file : log.disk.list(log.folder)) {
      String name = file.toString();
      // The names have the same length, so they sort by their offsets.
      if (name.endsWith(SNAPSHOT) && (snapshot.isEmpty() || name.compareTo(own) > 0)) {
        log.disk.delete(log.folder.resolve(name));
      }
    }
  }
}
