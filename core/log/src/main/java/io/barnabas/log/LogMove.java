package io.barnabas.log;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a log to another data directory of the same node. A copy in the target directory, Kafka's
 * future log, catches up with the log and then replaces it. No reader uses the copy before that,
 * and the move continues after a restart. The final steps are:
 *
 * <ol>
 *   <li>The log refuses appends. The copy receives the remaining batches and is fsynced.
 *   <li>The copy's folder gets the partition's name. After a power failure at this point, both
 *       directories have the same records, and recovery picks one.
 *   <li>The log's old folder is deleted. Its topic ID stays in the checkpoint until the cluster
 *       metadata names the new directory.
 * </ol>
 *
 * <p>Only one thread at a time may use a move.
 */
public final class LogMove {
  private static final Logger LOG = LoggerFactory.getLogger(LogMove.class);

  /** The number of bytes that are copied at a time while the move finishes. */
  private static final int STEP_BYTES = 1 << 20;

  /**
   * A leader epoch that passes every fencing check. The copy has no leader, so it accepts every
   * write.
   */
  private static final int ANY_EPOCH = Integer.MAX_VALUE;

  private final LogDirectory target;
  private final PartitionLog copy;
  private volatile long highWatermark;

  /** The open source log from which the last batches were copied, or null before the first copy. */
  private @Nullable PartitionLog followed;

  /** The source log's truncation count when the last batches were copied. */
  private long truncations;

  private LogMove(LogDirectory target, PartitionLog copy) {
    this.target = target;
    this.copy = copy;
    copy.watchHighWatermark(() -> highWatermark);
  }

  /**
   * Begins to move a log to the target data directory, or resumes an interrupted move.
   *
   * @throws IOException if the target already has a folder with the partition's name
   * @throws KafkaStorageException if the target has failed, or its disk is full
   */
  public static LogMove begin(PartitionLog log, LogDirectory target) throws IOException {
    PartitionLog copy = target.openFutureLog(log.id(), log.config());
    log.suspendCompactionWhileCopiedTo(copy);
    return new LogMove(target, copy);
  }

  public TopicIdPartition id() {
    return copy.id();
  }

  public LogDirectory target() {
    return target;
  }

  public long sizeBytes() {
    return copy.sizeBytes();
  }

  public long endOffset() {
    return copy.view().logEndOffset();
  }

  /**
   * Returns whether the move can continue: the copy is intact, and the target directory has not
   * failed.
   */
  public boolean canContinue() {
    return copy.isUsable();
  }

  /**
   * Copies the next missing batches from the source log to the copy.
   *
   * @param log the source log as it is open now. It may have been truncated or reopened since the
   *     last call
   * @return the number of bytes copied, or 0 if the copy has all batches
   * @throws CorruptLogException if the source log is corrupt
   */
  public int copy(PartitionLog log, int maxBytes) throws IOException {
    // Read before the end offsets are compared, so that the next call notices any later truncation.
    long truncationsNow = log.truncationCount();
    if (!copy.config().equals(log.config())) {
      copy.updateConfig(log.config());
    }
    attachToSource(log);
    log.highWatermark().ifPresent(known -> highWatermark = known);
    trimCopyToSource(log);
    followed = log;
    truncations = truncationsNow;
    LogView from = log.view();
    long next = endOffset();
    if (next >= from.logEndOffset()) {
      return 0;
    }
    ByteBuffer batches = read(log, next, from.logEndOffset(), maxBytes);
    if (batches.getLong(0) < next) {
      // The source log's start offset is inside a batch.
      restartCopyAt(batches.getLong(0), log);
    }
    try {
      copy.append(batches, new AppendContext(ANY_EPOCH, Origin.FOLLOWER));
    } catch (CorruptRecordException e) {
      log.verifyChecksums(next, batches.limit());
      throw e;
    }
    return batches.limit();
  }

  /**
   * Suspends compaction of the source log, and empties the copy of a compacted log if the source
   * was truncated or reopened. An earlier compaction may have removed the tombstone of a key that
   * the copy has. After a truncation, the source may also lack records that its leader has
   * compacted, and its leader epochs no longer tell which records the copy must drop.
   */
  private void attachToSource(PartitionLog log) throws IOException {
    if (isSourceUnchanged(log)) {
      return;
    }
    log.suspendCompactionWhileCopiedTo(copy);
    LogView has = copy.view();
    if (log.config().isCompacted() && has.logStartOffset() < has.logEndOffset()) {
      copy.truncateFullyAndStartAt(log.view().logStartOffset(), ANY_EPOCH);
    }
  }

  /**
   * Returns whether the source log was neither truncated nor reopened since the last {@link #copy}.
   * Otherwise {@link #finish} may have to copy the whole log again.
   */
  public boolean isSourceUnchanged(PartitionLog log) {
    return followed == log && truncations == log.truncationCount();
  }

  /**
   * Empties the copy and starts it at an offset. For a tiered log it gets the producer state at
   * that offset, because it will never receive the tiered records.
   */
  private void restartCopyAt(long offset, PartitionLog log) throws IOException {
    Optional<ByteBuffer> producers =
        log.config().isTiered()
            ? Optional.of(log.parts().producers().snapshotAt(offset))
            : Optional.empty();
    copy.truncateFullyAndStartAt(offset, producers, ANY_EPOCH);
  }

  private static ByteBuffer read(PartitionLog log, long from, long upTo, int maxBytes)
      throws IOException {
    try (LogSlice slice = log.read(from, upTo, maxBytes, true)) {
      log.prefetchAfter(slice, maxBytes);
      ByteBuffer batches = ByteBuffer.allocate(slice.sizeBytes());
      for (FileRegion region : slice.regions()) {
        region.file().read(batches.slice(batches.position(), region.length()), region.position());
        batches.position(batches.position() + region.length());
      }
      return batches.flip();
    }
  }

  /** Removes from the copy all records that the source log no longer has, at either end. */
  private void trimCopyToSource(PartitionLog log) throws IOException {
    truncateWhereTheyDiverge(log);
    LogView from = log.view();
    LogView to = copy.view();
    // The copy starts above the source log if that was emptied and restarted at a lower offset, or
    // if retention ran on the copy first.
    boolean lacksStart = to.logStartOffset() > from.logStartOffset() && !isSourceUnchanged(log);
    if (to.logEndOffset() < from.logStartOffset()
        || lacksStart
        || to.logEndOffset() > from.logEndOffset()
        || mayPredateSourceReset(log, from, to)) {
      restartCopyAt(from.logStartOffset(), log);
    } else if (to.logStartOffset() < from.logStartOffset()) {
      copy.raiseStartOffset(Math.min(from.logStartOffset(), to.acknowledgedEnd()));
    }
  }

  /**
   * Returns whether the copy ends where the source log starts, and may date from before the source
   * was emptied. The open transactions of such a copy would never end.
   */
  private boolean mayPredateSourceReset(PartitionLog log, LogView from, LogView to) {
    boolean isNew = to.logStartOffset() == to.logEndOffset() && copy.producers().isEmpty();
    return to.logEndOffset() == from.logStartOffset() && !isNew && !isSourceUnchanged(log);
  }

  /**
   * Truncates the copy to the end of the last leader epoch that it shares with the source log, as a
   * follower does.
   */
  private void truncateWhereTheyDiverge(PartitionLog log) throws IOException {
    boolean isCut = true;
    while (isCut) {
      LogView to = copy.view();
      int epoch = Math.min(copy.latestEpoch().value(), log.latestEpoch().value());
      EpochEnd theirs = log.endOffsetForEpoch(epoch);
      EpochEnd own = copy.endOffsetForEpoch(theirs.epoch());
      long common =
          epoch < 0
              ? Math.min(endOfBatchesWithoutEpoch(log), endOfBatchesWithoutEpoch(copy))
              : Math.min(theirs.endOffset(), own.endOffset());
      isCut = to.logStartOffset() < to.logEndOffset() && common < to.logEndOffset();
      if (isCut) {
        copy.truncateTo(Math.max(common, to.logStartOffset()), ANY_EPOCH);
      }
    }
  }

  /**
   * Copies the remaining batches, replaces the log by the copy, and deletes the old folder. The
   * caller must have stopped all use of the log. If the move fails, the log is unchanged.
   */
  public void finish(PartitionLog log, LogDirectory source) throws IOException {
    boolean isMoved = false;
    log.setWritesBlocked(true);
    try {
      while (copy(log, STEP_BYTES) > 0) {
        LOG.debug("Copying the last records of {}", id());
      }
      copy.flush();
      trimCopyToSource(log);
      copy.parts().maintenance().makeStartRecoverable();
      if (!copy.isUsable() || endOffset() != log.view().logEndOffset()) {
        throw new KafkaStorageException("The copy of " + id() + " is not whole");
      }
      target.promoteFutureLog(id());
      isMoved = true;
    } finally {
      if (!isMoved) {
        log.setWritesBlocked(false);
      }
    }
    try {
      source.deleteMovedOut(log);
    } catch (IOException | RuntimeException e) {
      // The next restart sets the old files aside.
      LOG.warn(
          "{} has moved to {}, but its old files could not be deleted", id(), target.path(), e);
    }
  }

  /**
   * Returns the offset at which a log's leading batches without a leader epoch end, or -1 if it has
   * none. Only a mirror writes such batches.
   */
  private static long endOfBatchesWithoutEpoch(PartitionLog log) {
    LogView view = log.view();
    NavigableMap<Long, Integer> epochs = log.parts().epochs().epochsByStartOffset();
    long end = epochs.isEmpty() ? view.logEndOffset() : epochs.firstKey();
    return end > view.logStartOffset() ? end : -1;
  }

  public void cancel() throws IOException {
    target.deleteFutureLog(id());
  }
}
