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
 * Moves a log to another data directory. A copy there follows the log until it replaces it. Until
 * then no reader uses the copy, and a start continues the move. The last steps:
 *
 * <ol>
 *   <li>The log takes no more appends, and the copy gets the rest and is fsynced.
 *   <li>The copy's folder gets the partition's name. If the power fails now, both directories have
 *       the partition with the same records, and recovery takes one of them.
 *   <li>The log's folder is deleted.
 * </ol>
 *
 * For one thread at a time.
 */
public final class LogMove {
  private static final Logger LOG = LoggerFactory.getLogger(LogMove.class);

  /** The bytes that are copied at a time in the last steps. */
  private static final int STEP_BYTES = 1 << 20;

  /** The copy has no leader, so it takes every write. */
  private static final int ANY_EPOCH = Integer.MAX_VALUE;

  private final LogDirectory target;
  private final PartitionLog copy;
  private volatile long highWatermark;

  /** The open log from which the last bytes were copied. */
  private @Nullable PartitionLog followed;

  /** The number of that log's truncations at that time. */
  private long truncations;

  private LogMove(LogDirectory target, PartitionLog copy) {
    this.target = target;
    this.copy = copy;
    copy.watchHighWatermark(() -> highWatermark);
  }

  /**
   * Begins to move a log, or continues a move.
   *
   * @throws IOException if another folder is in the way
   * @throws KafkaStorageException if the directory has failed, or its disk is full
   */
  public static LogMove begin(PartitionLog log, LogDirectory target) throws IOException {
    PartitionLog copy = target.openFuture(log.id(), log.config());
    log.copiedTo(copy);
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

  /** Whether the move can go on: the copy is intact, and its directory works. */
  public boolean isPossible() {
    return copy.isUsable();
  }

  /**
   * Copies some of the missing batches.
   *
   * @param log as it is open now; it may have been truncated or opened again since the last call
   * @return the number of bytes; 0 if the copy has all batches
   * @throws CorruptLogException if the log is corrupt
   */
  public int copy(PartitionLog log, int mostBytes) throws IOException {
    // Before the ends are compared, so that the next call notices a truncation from now on.
    long truncationsNow = log.truncations();
    follow(log);
    log.highWatermark().ifPresent(known -> highWatermark = known);
    align(log);
    followed = log;
    truncations = truncationsNow;
    LogView from = log.view();
    long next = endOffset();
    if (next >= from.logEndOffset()) {
      return 0;
    }
    ByteBuffer batches = read(log, next, from.logEndOffset(), mostBytes);
    if (batches.getLong(0) < next) {
      // The log starts within a batch.
      restartAt(batches.getLong(0), log);
    }
    try {
      copy.append(batches, new AppendContext(ANY_EPOCH, Origin.FOLLOWER));
    } catch (CorruptRecordException e) {
      log.verify(next, batches.limit());
      throw e;
    }
    return batches.limit();
  }

  /**
   * Stops compaction of the log while it is copied. Compaction before that may have removed a
   * tombstone of a key that the copy has. After a truncation the log may lack records that its
   * leader has compacted, and its epochs no longer tell which records the copy must lose. So the
   * copy of a compacted log begins again.
   */
  private void follow(PartitionLog log) throws IOException {
    if (isFollowing(log)) {
      return;
    }
    log.copiedTo(copy);
    LogView has = copy.view();
    if (log.config().compacted() && has.logStartOffset() < has.logEndOffset()) {
      copy.truncateFullyAndStartAt(log.view().logStartOffset(), ANY_EPOCH);
    }
  }

  /**
   * Whether the copy can continue: the log was neither truncated nor opened again since the last
   * {@link #copy}. Otherwise {@link #finish} may have to copy all of it.
   */
  public boolean isFollowing(PartitionLog log) {
    return followed == log && truncations == log.truncations();
  }

  /** Empties the copy. It keeps the producers of tiered records, which it will not see. */
  private void restartAt(long offset, PartitionLog log) throws IOException {
    Optional<ByteBuffer> producers =
        log.config().localRetention().isPresent()
            ? Optional.of(log.parts().producers().snapshotAt(offset))
            : Optional.empty();
    copy.truncateFullyAndStartAt(offset, producers, ANY_EPOCH);
  }

  private static ByteBuffer read(PartitionLog log, long from, long upTo, int mostBytes)
      throws IOException {
    try (LogSlice slice = log.read(from, upTo, mostBytes, true)) {
      ByteBuffer batches = ByteBuffer.allocate(slice.sizeBytes());
      for (FileRegion region : slice.regions()) {
        region.file().read(batches.slice(batches.position(), region.length()), region.position());
        batches.position(batches.position() + region.length());
      }
      return batches.flip();
    }
  }

  /** Removes all records from the copy that the log does not have. */
  private void align(PartitionLog log) throws IOException {
    truncateWhereTheyDiverge(log);
    LogView from = log.view();
    LogView to = copy.view();
    // The copy starts above the log if the log was emptied and begun at a lower offset, or if
    // retention ran on the copy first.
    boolean lacksStart = to.logStartOffset() > from.logStartOffset() && !isFollowing(log);
    if (to.logEndOffset() < from.logStartOffset()
        || lacksStart
        || to.logEndOffset() > from.logEndOffset()
        || isOfAnother(log, from, to)) {
      restartAt(from.logStartOffset(), log);
    } else if (to.logStartOffset() < from.logStartOffset()) {
      copy.raiseStart(Math.min(from.logStartOffset(), to.acknowledgedEnd()));
    }
  }

  /**
   * Whether the copy ends where the log starts, and may be from before the log was emptied. Its
   * open transactions would never end.
   */
  private boolean isOfAnother(PartitionLog log, LogView from, LogView to) {
    boolean isNew = to.logStartOffset() == to.logEndOffset() && copy.producers().isEmpty();
    return to.logEndOffset() == from.logStartOffset() && !isNew && !isFollowing(log);
  }

  /** Truncates the copy where the last common epoch ends, as a follower does. */
  private void truncateWhereTheyDiverge(PartitionLog log) throws IOException {
    boolean isCut = true;
    while (isCut) {
      LogView to = copy.view();
      int epoch = Math.min(copy.latestEpoch().value(), log.latestEpoch().value());
      EpochEnd theirs = log.endOffsetForEpoch(epoch);
      EpochEnd own = copy.endOffsetForEpoch(theirs.epoch());
      long common =
          epoch < 0
              ? Math.min(endWithoutEpoch(log), endWithoutEpoch(copy))
              : Math.min(theirs.endOffset(), own.endOffset());
      isCut = to.logStartOffset() < to.logEndOffset() && common < to.logEndOffset();
      if (isCut) {
        copy.truncateTo(Math.max(common, to.logStartOffset()), ANY_EPOCH);
      }
    }
  }

  /**
   * Replaces the log by the copy. The caller must have stopped all use of the log. If this fails,
   * the log is unchanged.
   */
  public void finish(PartitionLog log, LogDirectory source) throws IOException {
    boolean isMoved = false;
    log.hold(true);
    try {
      while (copy(log, STEP_BYTES) > 0) {
        LOG.debug("The copy of {} gets the last records", id());
      }
      copy.flush();
      align(log);
      if (endOffset() != log.view().logEndOffset()) {
        throw new KafkaStorageException("The copy of " + id() + " is not whole");
      }
      target.promote(id());
      isMoved = true;
    } finally {
      if (!isMoved) {
        log.hold(false);
      }
    }
    try {
      source.delete(id());
    } catch (IOException | RuntimeException e) {
      // The next restart sets the old files aside.
      LOG.warn("{} is in {}, but its old files stay", id(), target.path(), e);
    }
  }

  /** The end of the mirrored batches without a leader epoch that a log begins with, or -1. */
  private static long endWithoutEpoch(PartitionLog log) {
    LogView view = log.view();
    NavigableMap<Long, Integer> epochs = log.parts().epochs().byStart();
    long end = epochs.isEmpty() ? view.logEndOffset() : epochs.firstKey();
    return end > view.logStartOffset() ? end : -1;
  }

  public void cancel() throws IOException {
    target.dropFuture(id());
  }
}
