package io.barnabas.quorum.ratis.group;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Stops the Ratis thread that evicts old log segments from memory, to avoid a deadlock. Ratis
 * (3.3.0) holds the log's lock while it waits for this thread to end, and the thread takes that
 * lock after each new segment. A new term begins a segment, so a leader that transfers its
 * leadership and stops could wait forever.
 */
final class LogEvictor {
  private LogEvictor() {}

  /**
   * Interrupts Ratis's log eviction thread and clears Ratis's reference to it. Call this before the
   * group is closed. Does not wait for the thread, because a hung thread may hold the lock that it
   * needs.
   */
  static void stopEvictionThread(RaftServer.Division division) {
    Object evictor = PrivateFields.read(division.getRaftLog(), "cacheEviction");
    @SuppressWarnings("unchecked") // The cast is safe, because only null is stored.
    AtomicReference<@Nullable Object> holder =
        (AtomicReference<@Nullable Object>) PrivateFields.read(evictor, "daemon");
    if (holder.getAndSet(null) instanceof Thread thread) {
      thread.interrupt();
    }
  }
}
