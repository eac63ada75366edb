package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Reports entries and leaders to this node's {@link CommitListener}, one after the other. Ratis
 * applies entries on one thread and reports leaders on others. After a restart Ratis begins with
 * its last snapshot again, so this class leaves out the entries that it has reported.
 */
public final class CommitReporter {
  private final CommitListener listener;
  private final Mutex turn = new Mutex();

  /** The last entry that was told. */
  private volatile long index;

  // Under the lock.
  private boolean ended;

  /** The newest leadership, which the listener may not know yet. */
  private Leadership newest = Leadership.NONE;

  private volatile Leadership told = Leadership.NONE;

  public CommitReporter(CommitListener listener) {
    this.listener = listener;
  }

  long index() {
    return index;
  }

  Leadership told() {
    return told;
  }

  void committed(long entryIndex, byte[] entry) {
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
      // No CRC covers the index. The listener compares it with the state, so it gets a 0 too.
      if ((index > 0 && snapshotIndex <= index) || ended) {
        return;
      }
      listener.loadSnapshot(snapshotIndex, state);
      index = snapshotIndex;
    } finally {
      turn.unlock();
    }
  }

  /** All state, as of the last entry that was told. */
  byte[] snapshot() {
    turn.lock();
    try {
      return listener.snapshot();
    } finally {
      turn.unlock();
    }
  }

  /** This node leads, and has applied all that was committed before the epoch. */
  void active(int nodeId, int epoch) {
    turn.lock();
    try {
      // Having been deposed may have been heard of first.
      if (epoch == newest.epoch() && newest.leaderId().equals(OptionalInt.of(nodeId))) {
        tell(new Leadership(OptionalInt.of(nodeId), epoch, true));
      }
    } finally {
      turn.unlock();
    }
  }

  /** A node leads, or no leader is known. Ignores epochs before the newest one. */
  void led(@Nullable Integer leaderId, int epoch) {
    turn.lock();
    try {
      OptionalInt leader = leaderId == null ? OptionalInt.empty() : OptionalInt.of(leaderId);
      if (epoch < newest.epoch() || (epoch == newest.epoch() && leader.equals(newest.leaderId()))) {
        return;
      }
      tell(new Leadership(leader, epoch, false));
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
      // Part of every election. The node warns if it lasts.
      QuorumLogger.LOG.debug("The controllers have no leader, in epoch {}", leadership.epoch());
    }
  }

  private void tell(Leadership leadership) {
    newest = leadership;
    if (!ended && !leadership.equals(told)) {
      log(leadership);
      // First, as another thread may propose as soon as the listener knows.
      told = leadership;
      listener.led(leadership);
    }
  }

  void failed(IOException cause) {
    turn.lock();
    try {
      if (!ended) {
        ended = true;
        told = new Leadership(OptionalInt.empty(), told.epoch(), false);
        listener.failed(cause);
      }
    } finally {
      turn.unlock();
    }
  }

  /** Nothing is told from now on. */
  void end() {
    turn.runLocked(() -> ended = true);
  }
}
