package io.barnabas.log.partition;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import java.io.IOException;

/** Under which leadership a log is written, and where the leader epochs of its records begin. */
public final class LogEpochs {
  private final LogCore core;

  LogEpochs(LogCore core) {
    this.core = core;
  }

  /** As {@code PartitionLog.latestEpoch}. */
  public LeaderEpoch latest() {
    core.lock.lock();
    try {
      return new LeaderEpoch(core.epochs.latest());
    } finally {
      core.lock.unlock();
    }
  }

  /** As {@code PartitionLog.epochOf}. */
  public LeaderEpoch epochOf(long offset) {
    core.lock.lock();
    try {
      return new LeaderEpoch(core.epochs.epochOf(offset));
    } finally {
      core.lock.unlock();
    }
  }

  /** As {@code PartitionLog.endOffsetForEpoch}. */
  public EpochEnd endOf(int epoch) {
    core.lock.lock();
    try {
      return core.epochs.endOf(epoch, core.state.endOffset());
    } finally {
      core.lock.unlock();
    }
  }

  /** As {@code PartitionLog.assignEpochStart}. */
  public long lead(int leaderEpoch) {
    core.lock.lock();
    try {
      core.leaderEpoch = Math.max(core.leaderEpoch, leaderEpoch);
      core.epochs.begin(leaderEpoch, core.state.endOffset());
      return core.state.endOffset();
    } finally {
      core.lock.unlock();
    }
  }

  /** As {@code PartitionLog.beginToFollow}. */
  public void follow(int leaderEpoch) {
    core.lock.lock();
    try {
      core.leaderEpoch = Math.max(core.leaderEpoch, leaderEpoch);
      core.epochs.truncateFromEnd(core.state.endOffset());
    } finally {
      core.lock.unlock();
    }
  }

  /** Refuses appends and cuts of every leadership, or allows them again. */
  public void hold(boolean held) {
    core.lock.lock();
    try {
      core.held = held;
    } finally {
      core.lock.unlock();
    }
  }

  /** Writes a log's epochs to their file; whether that succeeded. A failure is noted. */
  static boolean write(LogCore core, String epochs) {
    try {
      AtomicFiles.replace(core.disk, core.folder.resolve(EpochCache.FILE), epochs);
      return true;
    } catch (NotWrittenException e) {
      return false;
    } catch (IOException e) {
      core.fail(e);
      return false;
    }
  }
}
