package io.barnabas.quorum.ratis.group;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's thread that drops old segments of the log from memory. Ratis (3.3.0) holds the log's lock
 * while it waits for this thread's end, and the thread takes that lock after each new segment. A
 * new term begins a segment, so a leader that hands over and stops could wait for ever.
 */
final class LogEvictor {
  private LogEvictor() {}

  /**
   * Tells the thread to end, and makes Ratis forget it. To be called before the group is closed.
   * Does not wait, because a thread that hangs may hold the lock.
   */
  static void end(RaftServer.Division division) {
    Object evictor = PrivateFields.read(division.getRaftLog(), "cacheEviction");
    @SuppressWarnings("unchecked") // Only null is put in.
    AtomicReference<@Nullable Object> holder =
        (AtomicReference<@Nullable Object>) PrivateFields.read(evictor, "daemon");
    if (holder.getAndSet(null) instanceof Thread thread) {
      thread.interrupt();
    }
  }
}
