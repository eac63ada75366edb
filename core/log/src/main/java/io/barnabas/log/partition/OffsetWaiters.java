package io.barnabas.log.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * A queue of callbacks that each wait for an offset, ordered by offset. The owner's lock guards it.
 */
public final class OffsetWaiters<C> {
  /** The queue size below which abandoned callbacks are not purged. */
  private static final int MIN_PURGE_SIZE = 256;

  private record Waiter<C>(long offset, long number, C callback) implements Comparable<Waiter<C>> {
    @Override
    public int compareTo(Waiter<C> other) {
      int byOffset = Long.compare(offset, other.offset);
      return byOffset != 0 ? byOffset : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Waiter<C>> waiters = new PriorityQueue<>();
  private final Predicate<C> isAbandoned;
  private long number;

  /** The queue size at which abandoned callbacks are purged next. */
  private int nextPurgeSize = MIN_PURGE_SIZE;

  /**
   * Creates an empty queue. Callbacks that match the predicate count as abandoned, and may be
   * dropped without being returned.
   */
  public OffsetWaiters(Predicate<C> isAbandoned) {
    this.isAbandoned = isAbandoned;
  }

  public boolean isEmpty() {
    return waiters.isEmpty();
  }

  /** Adds a callback that waits for an offset. Callbacks with the same offset keep their order. */
  public void add(long offset, C callback) {
    if (waiters.size() >= nextPurgeSize) {
      // Abandoned callbacks accumulate if the offset is reached late, because clients that time out
      // resend their requests.
      waiters.removeIf(each -> isAbandoned.test(each.callback));
      nextPurgeSize = Math.max(MIN_PURGE_SIZE, 2 * waiters.size());
    }
    waiters.add(new Waiter<>(offset, number++, callback));
  }

  /** Removes and returns the callbacks that wait for at most this offset, in order. */
  public List<C> removeUpTo(long offset) {
    List<C> ready = new ArrayList<>();
    for (Waiter<C> w = waiters.peek(); w != null && w.offset <= offset; w = waiters.peek()) {
      ready.add(w.callback);
      waiters.poll();
    }
    return ready;
  }

  /** Removes and returns the callbacks that wait for a higher offset, in order. */
  List<C> removeAbove(long offset) {
    List<C> above =
        waiters.stream().filter(w -> w.offset > offset).sorted().map(Waiter::callback).toList();
    waiters.removeIf(w -> w.offset > offset);
    return above;
  }
}
