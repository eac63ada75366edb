package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.jspecify.annotations.Nullable;

/**
 * Owns a log's leader epochs: the current epoch that fences writers, and the offset at which each
 * epoch's records begin. The public methods take the log's lock. Callers of the other methods hold
 * it.
 */
public final class LogEpochs {
  private final LogContext log;
  private final LogSegments segments;
  private final EpochCache starts;
  private final HeapBudget.Account heap;

  /**
   * The newest epoch in which this node has led or followed. Appends and truncations of earlier
   * epochs are refused.
   */
  private int leaderEpoch = -1;

  /**
   * Whether all appends and truncations are refused, because a move to another data directory is
   * finishing.
   */
  private boolean areWritesBlocked;

  LogEpochs(LogContext log, LogSegments segments, EpochCache starts, HeapBudget.Account heap) {
    this.log = log;
    this.segments = segments;
    this.starts = starts;
    this.heap = heap;
    updateHeapUsage();
  }

  /**
   * Returns the newest leader epoch that has a start offset in this log, or {@code
   * LeaderEpoch.NONE}.
   */
  public LeaderEpoch latest() {
    log.lock.lock();
    try {
      return new LeaderEpoch(starts.latest());
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Returns the leader epoch of the record at an offset, or of the last record below it. Returns
   * {@code LeaderEpoch.NONE} if that is unknown.
   */
  public LeaderEpoch epochOf(long offset) {
    log.lock.lock();
    try {
      return new LeaderEpoch(starts.epochOf(offset));
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Returns the offset at which a leader epoch ends in this log, as an OffsetForLeaderEpoch
   * response reports it.
   */
  public EpochEnd endOffsetForEpoch(int epoch) {
    log.lock.lock();
    try {
      return starts.endOffsetForEpoch(epoch, segments.state().endOffset());
    } finally {
      log.lock.unlock();
    }
  }

  /** Returns a copy of the leader epochs, keyed by their start offsets. */
  public NavigableMap<Long, Integer> epochsByStartOffset() {
    log.lock.lock();
    try {
      return starts.epochsByStartOffset();
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Begins an epoch in which this node leads, and fences writers of earlier epochs. Returns the log
   * end offset, at which the epoch begins.
   */
  public long beginLeading(int epoch) {
    log.lock.lock();
    try {
      leaderEpoch = Math.max(leaderEpoch, epoch);
      long end = segments.state().endOffset();
      starts.begin(epoch, end);
      return end;
    } finally {
      log.lock.unlock();
    }
  }

  /**
   * Begins an epoch in which this node does not lead, and fences writers of earlier epochs. A
   * previous epoch without records is forgotten.
   */
  public void beginFollowing(int epoch) {
    log.lock.lock();
    try {
      leaderEpoch = Math.max(leaderEpoch, epoch);
      starts.truncateFromEnd(segments.state().endOffset());
    } finally {
      log.lock.unlock();
    }
  }

  /** Blocks or unblocks all appends and truncations, in any leader epoch. */
  public void setWritesBlocked(boolean refuses) {
    log.lock.lock();
    try {
      areWritesBlocked = refuses;
    } finally {
      log.lock.unlock();
    }
  }

  /** Returns the newest epoch in which this node has led or followed, or -1. */
  int leaderEpoch() {
    return leaderEpoch;
  }

  /**
   * Checks that a writer in this leader epoch may change the log.
   *
   * @throws NotLeaderOrFollowerException if a later epoch has begun, or writes are blocked for a
   *     move
   */
  void checkEpoch(int epoch) {
    if (areWritesBlocked) {
      throw new NotLeaderOrFollowerException(
          log.id.topicPartition() + " is moving to another data directory");
    }
    if (epoch < leaderEpoch) {
      throw new NotLeaderOrFollowerException(
          "The leader epoch %s of %s is over".formatted(epoch, log.id.topicPartition()));
    }
  }

  /**
   * Refuses a leader whose epoch is below the log's newest epoch, because recovery would treat its
   * batches as corrupt.
   */
  void checkEpochNotBelowLog(int epoch) {
    if (epoch < starts.latest()) {
      throw new NotLeaderOrFollowerException(
          "%s has the leader epoch %s, so it cannot be led in epoch %s"
              .formatted(log.id.topicPartition(), starts.latest(), epoch));
    }
  }

  /**
   * Returns the newest leader epoch that has a start offset in this log, or -1. The caller holds
   * the log's lock.
   */
  int latestValue() {
    return starts.latest();
  }

  /** Returns the leader epoch of the last record below an offset, or -1 if it is unknown. */
  int epochBefore(long offset) {
    return starts.epochOf(offset - 1);
  }

  void recordBatch(ByteBuffer batches, int at) {
    starts.assign(
        batches.getInt(at + BatchFormat.LEADER_EPOCH), BatchFormat.baseOffset(batches, at));
    updateHeapUsage();
  }

  void truncateFromStart(long startOffset) {
    starts.truncateFromStart(startOffset);
    updateHeapUsage();
  }

  void truncateFromEnd(long endOffset) {
    starts.truncateFromEnd(endOffset);
    updateHeapUsage();
  }

  void clear() {
    starts.clear();
    updateHeapUsage();
  }

  private void updateHeapUsage() {
    heap.setUsedBytes(starts.heapBytes());
  }

  /** Returns whether the leader epoch checkpoint on disk is up to date. */
  boolean isSaved() {
    return starts.isSaved();
  }

  /**
   * Returns the new text of the leader epoch checkpoint, or null if the epochs are unchanged since
   * the last call. The caller must report the outcome of its write to {@link #onCheckpointWritten}.
   */
  @Nullable String takeChangedCheckpointText() {
    return starts.takeChangedCheckpointText();
  }

  /**
   * Records whether the checkpoint text from the last {@link #takeChangedCheckpointText} was
   * written successfully.
   */
  void onCheckpointWritten(boolean isOnDisk) {
    starts.onCheckpointWritten(isOnDisk);
  }
}
