package io.barnabas.mirror.copy;

import io.barnabas.replica.Registration;
import io.barnabas.world.Clock;
import io.barnabas.world.Signal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes that a fetcher has appended and the ISR does not have yet. Without it, a fast
 * source would push the followers out of the ISR. For one thread.
 */
final class ReplicationWindow {
  private static final long MAX_BYTES = 16 << 20;

  /** An append counts as at least so many bytes, which bounds their number. */
  private static final int MIN_APPEND_BYTES = 4_096;

  /**
   * The longest that a fetcher waits for an append to be replicated. After that only the slow
   * partition is held back, and the others continue.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private record Append(CopiedPartition partition, long endOffset, int bytes, long dueNanos) {
    boolean isReplicated() {
      return partition.replica().highWatermark() >= endOffset;
    }
  }

  private final Clock clock;
  private final Deque<Append> appends = new ArrayDeque<>();
  private long bytes;

  ReplicationWindow(Clock clock) {
    this.clock = clock;
  }

  void add(CopiedPartition partition, long endOffset, int sizeBytes) {
    Append append =
        new Append(
            partition,
            endOffset,
            Math.max(sizeBytes, MIN_APPEND_BYTES),
            clock.nanoTime() + MAX_WAIT_NANOS);
    appends.add(append);
    bytes += append.bytes();
  }

  /** Waits until the fetcher may append more, or the signal is closed. */
  void awaitCapacity(Signal signal) {
    while (!appends.isEmpty() && (bytes > MAX_BYTES || appends.getFirst().isReplicated())) {
      Append oldest = appends.removeFirst();
      bytes -= oldest.bytes();
      if (!oldest.isReplicated()) {
        await(oldest, signal);
        oldest.partition().holdUntilReplicated(oldest.endOffset());
      }
    }
  }

  private void await(Append append, Signal signal) {
    Registration listener = append.partition().replica().onHighWatermark(signal::wake);
    while (!append.isReplicated()
        && !signal.isClosed()
        && append.dueNanos() - clock.nanoTime() > 0) {
      signal.pause(append.dueNanos() - clock.nanoTime());
    }
    listener.cancel();
  }
}
