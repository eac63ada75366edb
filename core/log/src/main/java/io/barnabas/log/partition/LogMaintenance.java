package io.barnabas.log.partition;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the indexes and producer snapshots that shorten a log's recovery, and closes the log. */
public final class LogMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(LogMaintenance.class);

  /**
   * The active segment's indexes and a producer snapshot are not written before this many bytes are
   * not covered by them. After a periodic checkpoint, recovery has to read less than that for the
   * average log.
   */
  public static final int RECOVERY_BYTES = 1 << 20;

  /**
   * Each time the active segment grows by this many bytes, a checkpoint is written without waiting
   * for the periodic one. Otherwise recovery could have to read a minute of records at full load.
   * The extra fsyncs cost little beside those of that many records.
   */
  private static final int CHECKPOINT_BYTES = 64 << 20;

  /**
   * A clean close writes no indexes or snapshot if fewer bytes than this are not covered by them,
   * because recovery reads that much faster than they are written.
   */
  private static final int REREAD_BYTES = 64 * 1024;

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogProducers producers;
  private final LogTransactions transactions;
  private final LogFlushes flushes;

  // The maintenance lock guards the following fields.
  private @Nullable Segment recoverable;
  private int recoverableBytes;
  private long recoverableOffset = -1;

  LogMaintenance(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogProducers producers,
      LogTransactions transactions,
      LogFlushes flushes) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.producers = producers;
    this.transactions = transactions;
    this.flushes = flushes;
  }

  /** Records that the indexes and a producer snapshot on disk cover the log up to this state. */
  void markCoveredByRecoveryFiles(LogState covered) {
    recoverable = covered.active();
    recoverableBytes = covered.activeBytes();
    recoverableOffset = covered.endOffset();
  }

  /**
   * Returns how many bytes at the end of the active segment are not covered by index files and a
   * producer snapshot.
   */
  private int bytesNotCoveredByRecoveryFiles() {
    LogState now = segments.state();
    return now.activeBytes() - (now.active() == recoverable ? recoverableBytes : 0);
  }

  /** Takes the maintenance lock, and returns {@link #bytesNotCoveredByRecoveryFiles}. */
  public int lockAndCountUncovered() {
    log.maintenance.lock();
    try {
      return bytesNotCoveredByRecoveryFiles();
    } finally {
      log.maintenance.unlock();
    }
  }

  /** Fsyncs the log if a rolled segment needs that, because its file stays open until then. */
  public void fsyncRolledSegments() {
    if (log.queryUnderLock(segments::hasDirtyRolledSegment)) {
      flushes.flush();
    }
  }

  /**
   * Seals the rolled segments by writing their indexes and producer snapshots.
   *
   * @return the error that has postponed some of them to the next call, if any
   */
  public Optional<NotWrittenException> sealRolledSegments() throws IOException {
    log.maintenance.lock();
    try {
      List<NotWrittenException> postponed = new ArrayList<>();
      List<LogSegments.Unsealed> full = log.queryUnderLock(segments::drainUnsealed);
      if (lifecycle.isUsable()) {
        for (LogSegments.Unsealed one : full) {
          sealSegment(one, postponed);
        }
        saveOutdatedTransactions(postponed);
      }
      return postponed.stream().findFirst();
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Prepares a tiered log so that the next checkpoint can store its raised start offset. It fsyncs
   * the log and writes a producer snapshot, so that recovery still knows the producers of the
   * records below that offset.
   *
   * @throws NotWrittenException if too many files are open. Checkpoints then keep the earlier
   *     offset
   */
  public void makeStartRecoverable() throws NotWrittenException {
    if (segments.recoveryStartOffset() == segments.state().startOffset()) {
      return;
    }
    log.maintenance.lock();
    try {
      if (lifecycle.isUsable()) {
        lifecycle.runHandlingIoErrors(() -> makeRecoverableFrom(segments.state()));
      }
    } finally {
      log.maintenance.unlock();
    }
  }

  private void makeRecoverableFrom(LogState now) throws IOException {
    long start = now.startOffset();
    // Recovery discards the snapshots of a log that ends below its start offset.
    if (flushes.durableEnd() < start) {
      flushes.flush();
    }
    if (flushes.durableEnd() < start) {
      throw new NotWrittenException(log.folder, new IOException("its fsync was postponed"));
    }
    sealRolledSegments();
    // The snapshot is at the segment's base, unless the earlier start was inside that segment too.
    long base = now.segments().get(now.indexOf(start)).baseOffset;
    long offset = Math.max(base, segments.recoveryStartOffset());
    if (hasIntactSnapshot(base, offset)) {
      // The write of that snapshot may have failed just before this fsync.
      log.disk.fsyncDirectory(log.folder);
    } else {
      saveSnapshotIfPossible(offset);
    }
    log.lock.lock();
    try {
      segments.markRecoverableFrom(start);
    } finally {
      log.lock.unlock();
    }
  }

  private boolean hasIntactSnapshot(long firstOffset, long lastOffset) throws IOException {
    for (Path name : log.disk.list(log.folder)) {
      Path file = log.folder.resolve(name);
      // The names have the same length, so they sort by their offsets.
      if (name.toString().endsWith(".snapshot")
          && file.compareTo(snapshotFile(firstOffset)) >= 0
          && file.compareTo(snapshotFile(lastOffset)) <= 0
          && ProducerStates.isIntact(Disk.read(log.disk, file))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Writes the producer snapshot for an offset at or below the log start offset. If the disk is
   * full, it logs a warning instead, so that retention can still remove segments. It does not use
   * the reserved disk space, because the start offset checkpoint needs it.
   */
  private void saveSnapshotIfPossible(long offset) throws IOException {
    try {
      transactions.saveIndexesWithFiles(Map.of(snapshotFile(offset), producers.snapshotAt(offset)));
    } catch (NotWrittenException e) {
      if (!ReservedSpace.isForLackOfSpace(e)) {
        throw e;
      }
      LOG.warn("{} may forget the producers of its uploaded records: {}", log.id, e.getMessage());
    }
  }

  private void saveOutdatedTransactions(List<NotWrittenException> postponed) throws IOException {
    try {
      if (transactions.isOutdated()) {
        transactions.saveIndexesWithFiles(Map.of());
      }
    } catch (NotWrittenException e) {
      postponed.add(e);
      LOG.warn("The transaction indexes are written later: {}", e.getMessage());
    }
  }

  /** Asks the housekeeper to write the indexes and producer snapshots of the rolled segments. */
  void scheduleSealing() {
    log.directory.schedule(0, () -> lifecycle.runHandlingIoErrors(this::sealRolledSegments));
  }

  private void sealSegment(LogSegments.Unsealed one, List<NotWrittenException> postponed)
      throws IOException {
    try {
      writeIndexes(one.segment(), Long.MAX_VALUE, one.nextOffset(), one.producers());
      one.segment().thinIndexes();
    } catch (NotWrittenException e) {
      log.lock.lock();
      try {
        segments.requeueForSealing(one);
      } finally {
        log.lock.unlock();
      }
      postponed.add(e);
      LOG.warn(
          "The indexes and the producer snapshot of a full segment are written later: {}",
          e.getMessage());
    }
  }

  private void writeIndexes(
      Segment segment, long indexBelow, long offset, @Nullable ByteBuffer snapshot)
      throws IOException {
    Map<Path, ByteBuffer> files = new HashMap<>(segment.indexFiles(indexBelow));
    if (snapshot != null) {
      files.put(snapshotFile(offset), snapshot);
    }
    // The transaction indexes are saved first, because recovery searches only the batches after the
    // snapshot for aborted transactions.
    transactions.saveIndexesWithFiles(files);
    if (snapshot != null) {
      producers.saveLastSeenTimes();
    }
  }

  private Path snapshotFile(long offset) {
    return log.folder.resolve(Segment.name(offset, ".snapshot"));
  }

  /**
   * Writes the active segment's indexes and a producer snapshot if the segment has grown enough, so
   * that recovery need not read it.
   */
  public void writeRecoveryFiles() throws IOException {
    log.maintenance.lock();
    try {
      fsyncRolledSegments();
      if (!lifecycle.isUsable()
          || !log.config().hasFlushLimit()
          || bytesNotCoveredByRecoveryFiles() < RECOVERY_BYTES) {
        return;
      }
      LogState now;
      ByteBuffer snapshot;
      log.lock.lock();
      try {
        now = segments.state();
        snapshot = producers.snapshot();
      } finally {
        log.lock.unlock();
      }
      flushes.flush();
      flushes.saveEpochs();
      if (flushes.recoveryPoint() < now.endOffset()) {
        return;
      }
      // The indexes get no entry of a later batch, because a crash could lose the batch and keep
      // the entry.
      writeIndexes(now.active(), now.endOffset(), now.endOffset(), snapshot);
      // A snapshot up to the log start offset may be the only one of the tiered records' producers.
      boolean coversStart =
          log.config().isTiered() && recoverableOffset <= segments.state().startOffset();
      if (recoverableOffset >= 0 && !coversStart && !isSegmentStart(recoverableOffset)) {
        log.disk.delete(snapshotFile(recoverableOffset));
      }
      markCoveredByRecoveryFiles(now);
    } finally {
      log.maintenance.unlock();
    }
  }

  /**
   * Is called after an append has grown the active segment, and schedules a checkpoint at every 64
   * MiB.
   */
  void onActiveSegmentGrown(int fromBytes, int toBytes) {
    if (fromBytes / CHECKPOINT_BYTES < toBytes / CHECKPOINT_BYTES && log.config().hasFlushLimit()) {
      log.directory.schedule(
          0,
          () -> {
            lifecycle.runHandlingIoErrors(this::writeRecoveryFiles);
            log.directory.scheduleCheckpoint();
          });
    }
  }

  private boolean isSegmentStart(long offset) {
    return segments.state().segments().stream().anyMatch(s -> s.baseOffset == offset);
  }

  /**
   * Closes the log's files. A clean close first fsyncs the log and writes its indexes and a
   * producer snapshot, so that the next startup need not scan it. An I/O error fails the data
   * directory.
   */
  public void close(boolean clean) {
    // No other write may be in progress, because the folder may be renamed next.
    log.maintenance.lock();
    try {
      if (lifecycle.isClosed()) {
        return;
      }
      if (clean) {
        sealRolledSegments();
        flushes.flush();
        makeStartRecoverable();
      }
    } catch (NotWrittenException e) {
      LOG.warn("{} keeps its earlier log start offset: {}", log.id, e.getMessage());
    } catch (IOException e) {
      log.directory.fail(e);
    } finally {
      closeFiles(clean);
      log.maintenance.unlock();
      flushes.releaseAllWaiters();
    }
  }

  private void closeFiles(boolean clean) {
    log.flushing.lock();
    log.lock.lock();
    try {
      if (lifecycle.isClosed()) {
        return;
      }
      // Fsyncs the batches that were appended since the flush.
      boolean durable = clean && flushes.fsyncAtClose();
      // Kafka assumes that the transaction indexes of a cleanly closed log are complete.
      boolean write =
          durable && (bytesNotCoveredByRecoveryFiles() >= REREAD_BYTES || transactions.isUnsaved());
      lifecycle.markClosed();
      segments.releaseHeap();
      flushes.journal().close();
      segments.state().segments().forEach(Segment::retire);
      if (write) {
        segments.state().active().completeTimeIndex();
        long end = segments.state().endOffset();
        writeIndexes(segments.state().active(), end, end, producers.snapshot());
      } else if (durable) {
        producers.saveLastSeenTimes();
      }
    } catch (NotWrittenException e) {
      LOG.warn("Indexes were not written, so the next startup is slower: {}", e.getMessage());
    } catch (IOException e) {
      log.directory.fail(e);
    } finally {
      log.lock.unlock();
      log.flushing.unlock();
    }
  }
}
