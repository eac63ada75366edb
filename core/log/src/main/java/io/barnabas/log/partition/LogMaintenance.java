package io.barnabas.log.partition;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.Segment;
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

  /** After a crash, so many bytes may have to be read again beside the batches' headers. */
  private static final int RECOVERY_BYTES = 1 << 20;

  /**
   * A log that grows by so many bytes does not wait for the directory's next checkpoint. Else
   * recovery would read a minute of the full load. The few fsyncs cost little beside those of so
   * many records.
   */
  private static final int CHECKPOINT_BYTES = 64 << 20;

  /** Recovery reads so few bytes faster than a close writes the files that spare it. */
  private static final int REREAD_BYTES = 64 * 1024;

  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogProducers producers;
  private final LogTransactions transactions;
  private final LogFlushes flushes;

  // Under the maintenance lock.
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

  /** Notes that the indexes and a snapshot on disk cover this state. */
  void markRecoverable(LogState covered) {
    recoverable = covered.active();
    recoverableBytes = covered.activeBytes();
    recoverableOffset = covered.endOffset();
  }

  /** The bytes at the end of the active segment that the files beside it do not cover. */
  private int unrecoverableBytes() {
    LogState now = segments.state();
    return now.activeBytes() - (now.active() == recoverable ? recoverableBytes : 0);
  }

  /**
   * Writes the indexes and the producers of segments that are full.
   *
   * @return why some are left for the next call
   */
  public Optional<NotWrittenException> seal() throws IOException {
    log.maintenance.lock();
    try {
      List<NotWrittenException> postponed = new ArrayList<>();
      List<LogSegments.Unsealed> full = log.locked(segments::takeUnsealed);
      if (lifecycle.isUsable()) {
        for (LogSegments.Unsealed one : full) {
          sealOne(one, postponed);
        }
        saveOutdatedTransactions(postponed);
      }
      return postponed.stream().findFirst();
    } finally {
      log.maintenance.unlock();
    }
  }

  private void saveOutdatedTransactions(List<NotWrittenException> postponed) throws IOException {
    try {
      if (transactions.isOutdated()) {
        transactions.saveWith(Map.of());
      }
    } catch (NotWrittenException e) {
      postponed.add(e);
      LOG.warn("The transaction indexes are written later: {}", e.getMessage());
    }
  }

  /** Has the housekeeper seal the full segments. */
  void sealSoon() {
    log.directory.later(0, () -> lifecycle.attempt(this::seal));
  }

  private void sealOne(LogSegments.Unsealed one, List<NotWrittenException> postponed)
      throws IOException {
    try {
      writeIndexes(one.segment(), Long.MAX_VALUE, one.nextOffset(), one.producers());
      one.segment().thinIndexes();
    } catch (NotWrittenException e) {
      log.lock.lock();
      try {
        segments.sealLater(one);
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
    // Recovery searches only the batches behind the snapshot for aborted transactions.
    transactions.saveWith(files);
    if (snapshot != null) {
      producers.saveTimes();
    }
  }

  private Path snapshotFile(long offset) {
    return log.folder.resolve(Segment.name(offset, ".snapshot"));
  }

  /** Writes the files that spare a recovery from reading the active segment, if that has grown. */
  public void makeRecoverable() throws IOException {
    log.maintenance.lock();
    try {
      if (log.locked(segments::hasDirtyFullSegment)) {
        // An unsynced file stays open.
        flushes.flush();
      }
      if (!lifecycle.isUsable()
          || !log.config().flushes()
          || unrecoverableBytes() < RECOVERY_BYTES) {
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
      // No entry of a later batch: a crash could take the batch and leave the entry.
      writeIndexes(now.active(), now.endOffset(), now.endOffset(), snapshot);
      if (recoverableOffset >= 0 && !isSegmentStart(recoverableOffset)) {
        log.disk.delete(snapshotFile(recoverableOffset));
      }
      markRecoverable(now);
    } finally {
      log.maintenance.unlock();
    }
  }

  /** Notes that an append has changed the size of the active segment. */
  void grew(int fromBytes, int toBytes) {
    if (fromBytes / CHECKPOINT_BYTES < toBytes / CHECKPOINT_BYTES && log.config().flushes()) {
      log.directory.later(
          0,
          () -> {
            lifecycle.attempt(this::makeRecoverable);
            log.directory.checkpointSoon();
          });
    }
  }

  private boolean isSegmentStart(long offset) {
    return segments.state().segments().stream().anyMatch(s -> s.baseOffset == offset);
  }

  /**
   * Closes the files. A clean close first fsyncs the log and writes the files that spare the next
   * start a scan. An I/O error fails the directory.
   */
  public void close(boolean clean) {
    // No other write may be under way then: the folder may get another name next.
    log.maintenance.lock();
    try {
      if (lifecycle.isClosed()) {
        return;
      }
      if (clean) {
        seal();
        flushes.flush();
      }
    } catch (IOException e) {
      log.directory.fail(e);
    } finally {
      closeFiles(clean);
      log.maintenance.unlock();
      flushes.fail();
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
      boolean durable = clean && flushes.fsyncAlone();
      // Kafka takes the transaction indexes of a cleanly closed log for complete.
      boolean write = durable && (unrecoverableBytes() >= REREAD_BYTES || transactions.isUnsaved());
      lifecycle.markClosed();
      segments.releaseHeap();
      flushes.journal().close();
      segments.state().segments().forEach(Segment::retire);
      if (write) {
        segments.state().active().completeTimeIndex();
        long end = segments.state().endOffset();
        writeIndexes(segments.state().active(), end, end, producers.snapshot());
      } else if (durable) {
        producers.saveTimes();
      }
    } catch (NotWrittenException e) {
      LOG.warn("The next recovery has more to read: {}", e.getMessage());
    } catch (IOException e) {
      log.directory.fail(e);
    } finally {
      log.lock.unlock();
      log.flushing.unlock();
    }
  }
}
