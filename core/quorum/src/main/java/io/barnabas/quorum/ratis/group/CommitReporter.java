package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Delivers committed entries and leader changes to this node's {@link CommitListener}, one call at
 * a time, although Ratis reports them on different threads. After a restart Ratis replays from its
 * last snapshot, so this class skips the entries that it has already delivered.
 */
public final class CommitReporter {
  private final CommitListener listener;
  private final Mutex turn = new Mutex();

  /** The index of the last entry that was delivered to the listener. */
  private volatile long index;

  // Under the lock.
  private boolean ended;

  /** The newest leadership, which the listener may not know yet. */
  private Leadership newest = Leadership.NONE;

  private volatile Leadership reportedLeadership = Leadership.NONE;

  public CommitReporter(CommitListener listener) {
    this.listener = listener;
  }

  long index() {
    return index;
  }

  Leadership reportedLeadership() {
    return reportedLeadership;
  }

  void deliverEntry(long entryIndex, byte[] entry) {
    turn.lock();
    try {
      if (entryIndex <= index || ended) {
        return;
      }
      listener.committed(entryIndex, entry);
      index = entryIndex;
    } finally {
      turn.unlock();
    }
  }

  void loadSnapshot(long snapshotIndex, byte[] state) {
    turn.lock();
    try {
      // No CRC covers the snapshot's index. The listener checks it against the state, so even an
      // index of 0 is passed on.
      if ((index > 0 && snapshotIndex <= index) || ended) {
        return;
      }
      listener.loadSnapshot(snapshotIndex, state);
      index = snapshotIndex;
    } finally {
      turn.unlock();
    }
  }

  /** Returns the listener's serialised state as of the last delivered entry. */
  byte[] snapshot() {
    turn.lock();
    try {
      return listener.snapshot();
    } finally {
      turn.unlock();
    }
  }

  /**
   * Reports that this node is the active controller: it leads and has applied everything committed
   * before the epoch. Ignored if the leadership has changed since.
   */
  void reportActive(int nodeId, int epoch) {
    turn.lock();
    try {
      // The loss of this leadership may already have been reported.
      if (epoch == newest.epoch() && newest.leaderId().equals(OptionalInt.of(nodeId))) {
        publishLeadership(new Leadership(OptionalInt.of(nodeId), epoch, true));
      }
    } finally {
      turn.unlock();
    }
  }

  /**
   * Reports the leader of an epoch to the listener; a null id means that no leader is known.
   * Ignores repetitions and epochs before the newest one.
   */
  void reportLeader(@Nullable Integer leaderId, int epoch) {
    turn.lock();
    try {
      OptionalInt leader = leaderId == null ? OptionalInt.empty() : OptionalInt.of(leaderId);
      if (epoch < newest.epoch() || (epoch == newest.epoch() && leader.equals(newest.leaderId()))) {
        return;
      }
      publishLeadership(new Leadership(leader, epoch, false));
    } finally {
      turn.unlock();
    }
  }

  private static void log(Leadership leadership) {
    if (leadership.active()) {
      QuorumLogger.LOG.info("This node is the active controller, in epoch {}", leadership.epoch());
    } else if (leadership.leaderId().isPresent()) {
      QuorumLogger.LOG.info(
          "Node {} leads the controllers, in epoch {}",
          leadership.leaderId().getAsInt(),
          leadership.epoch());
    } else {
      // Every election passes through this state, so it is not a warning. The node warns elsewhere
      // if it lasts.
      QuorumLogger.LOG.debug("The controllers have no leader, in epoch {}", leadership.epoch());
    }
  }

  private void publishLeadership(Leadership leadership) {
    newest = leadership;
    if (!ended && !leadership.equals(reportedLeadership)) {
      log(leadership);
      // The field is set first, because another thread may propose as soon as the listener is
      // notified.
      reportedLeadership = leadership;
      listener.onLeadershipChanged(leadership);
    }
  }

  void reportFailure(IOException cause) {
    turn.lock();
    try {
      if (!ended) {
        ended = true;
        reportedLeadership = new Leadership(OptionalInt.empty(), reportedLeadership.epoch(), false);
        listener.failed(cause);
      }
    } finally {
      turn.unlock();
    }
  }

  /** Stops all further notifications to the listener. */
  void stopReporting() {
    turn.runLocked(() -> ended = true);
  }
}
