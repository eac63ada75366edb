package io.barnabas.records.produce;

import io.barnabas.replica.Registration;
import io.barnabas.replica.Replica;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;

/**
 * Makes a produce request wait briefly for this node to learn that it is the new leader, because
 * the client may have learned that first. If several requests for one partition come to the wrong
 * node, only the first waits.
 */
final class LeadershipWait {
  private final World world;

  LeadershipWait(World world) {
    this.world = world;
  }

  /**
   * Blocks while the replica is a follower that may be about to become the leader.
   *
   * @param deadlineNanos the end of the wait, on the monotonic clock
   */
  void await(Replica replica, long deadlineNanos) {
    if (!replica.mayLeadSoon()) {
      return;
    }
    Monitor monitor = world.threads().newMonitor();
    Registration listener =
        replica.onHighWatermark(() -> {
          if (!replica.mayLeadSoon()) {
            monitor.runLocked(monitor::signalAll);
          }
        });
    monitor.lock();
    try {
      boolean inTime = true;
      while (inTime && replica.mayLeadSoon()) {
        inTime = monitor.awaitUntil(deadlineNanos);
      }
      if (!inTime && replica.mayLeadSoon()) {
        replica.recordLeadershipWaitTimedOut();
      }
    } finally {
      monitor.unlock();
      listener.cancel();
    }
  }
}
