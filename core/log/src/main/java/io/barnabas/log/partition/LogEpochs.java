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
 * Owns a log's leader epochs: the one in which it may be written, and the offsets at which those of
 * its records begin. The public methods take the lock; callers of the others hold it.
 */
public final class LogEpochs {
  private final LogContext log;
  private final LogSegments segments;
  private final EpochCache starts;
  private final HeapBudget.Account heap;

  /** Appends and truncations in the name of an earlier leadership are refused. */
  private int leaderEpoch = -1;

  /** Whether appends and truncations are refused in every epoch, for the end of a move. */
  private boolean held;

  LogEpochs(LogContext log, LogSegments segments, EpochCache starts, HeapBudget.Account heap) {
    this.log = log;
    this.segments = segments;
    this.starts = starts;
    this.heap = heap;
    count();
  }

  /** As {@code PartitionLog.latestEpoch}. */
  public LeaderEpoch latest() {
    log.lock.lock();
    try {
      return new LeaderEpoch(starts.latest());
    } finally {
      log.lock.unlock();
    }
  }

  /** As {@code PartitionLog.epochOf}. */
  public LeaderEpoch epochOf(long offset) {
    log.lock.lock();
    try {
      return new LeaderEpoch(starts.epochOf(offset));
    } finally {
      log.lock.unlock();
    }
  }

  /** As {@code PartitionLog.endOffsetForEpoch}. */
  public EpochEnd endOf(int epoch) {
    log.lock.lock();
    try {
      return starts.endOf(epoch, segments.state().endOffset());
    } finally {
      log.lock.unlock();
    }
  }

  /** A copy of the epochs, by the offsets at which they begin. */
  public NavigableMap<Long, Integer> byStart() {
    log.lock.lock();
    try {
      return starts.byStart();
    } finally {
      log.lock.unlock();
    }
  }

  /** As {@code PartitionLog.assignEpochStart}. */
  public long lead(int epoch) {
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

  /** As {@code PartitionLog.beginToFollow}. */
  public void follow(int epoch) {
    log.lock.lock();
    try {
      leaderEpoch = Math.max(leaderEpoch, epoch);
      starts.truncateFromEnd(segments.state().endOffset());
    } finally {
      log.lock.unlock();
    }
  }

  /** Refuses appends and truncations of every leadership, or allows them again. */
  public void hold(boolean refuses) {
    log.lock.lock();
    try {
      held = refuses;
    } finally {
      log.lock.unlock();
    }
  }

  /** The newest epoch in which this node has led or followed. */
  int leaderEpoch() {
    return leaderEpoch;
  }

  /**
   * Fences a writer.
   *
   * @throws NotLeaderOrFollowerException if a later leadership has begun, or the log is held
   */
  void checkEpoch(int epoch) {
    if (held) {
      throw new NotLeaderOrFollowerException(log.id.topicPartition() + " changes its directory");
    }
    if (epoch < leaderEpoch) {
      throw new NotLeaderOrFollowerException(
          "The leader epoch %s of %s is over".formatted(epoch, log.id.topicPartition()));
    }
  }

  /**
   * Refuses a leader whose epoch is below the log's last one. Recovery would take its batches for
   * corrupt.
   */
  void checkNotBehind(int epoch) {
    if (epoch < starts.latest()) {
      throw new NotLeaderOrFollowerException(
          "%s has the leader epoch %s, so it cannot be led in epoch %s"
              .formatted(log.id.topicPartition(), starts.latest(), epoch));
    }
  }

  /** As {@link #latest}. */
  int latestValue() {
    return starts.latest();
  }

  /** The epoch of the last record below an offset, or -1. */
  int epochBefore(long offset) {
    return starts.epochOf(offset - 1);
  }

  void note(ByteBuffer batches, int at) {
    starts.assign(
        batches.getInt(at + BatchFormat.LEADER_EPOCH), BatchFormat.baseOffset(batches, at));
    count();
  }

  void truncateFromStart(long startOffset) {
    starts.truncateFromStart(startOffset);
    count();
  }

  void truncateFromEnd(long endOffset) {
    starts.truncateFromEnd(endOffset);
    count();
  }

  void clear() {
    starts.clear();
    count();
  }

  private void count() {
    heap.set(starts.heapBytes());
  }

  /** Whether the file has all epochs. */
  boolean isSaved() {
    return starts.isSaved();
  }

  /** As {@link EpochCache#takeChanges}. */
  @Nullable String takeChanges() {
    return starts.takeChanges();
  }

  /** As {@link EpochCache#written}. */
  void written(boolean isOnDisk) {
    starts.written(isOnDisk);
  }
}
