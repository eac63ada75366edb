package io.barnabas.log.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/** Callbacks that wait for an offset, in the order of offsets. Guarded by the owner's lock. */
public final class OffsetWaiters<C> {
  /** With fewer callbacks, those that have given up are not removed. */
  private static final int FEW = 256;

  private record Waiter<C>(long offset, long number, C callback) implements Comparable<Waiter<C>> {
    @Override
    public int compareTo(Waiter<C> other) {
      int byOffset = Long.compare(offset, other.offset);
      return byOffset != 0 ? byOffset : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Waiter<C>> waiters = new PriorityQueue<>();
  private final Predicate<C> hasGivenUp;
  private long number;

  /** At this number of callbacks, those that have given up are removed again. */
  private int many = FEW;

  /** Has no callback yet, and forgets those for which the predicate holds. */
  public OffsetWaiters(Predicate<C> hasGivenUp) {
    this.hasGivenUp = hasGivenUp;
  }

  public boolean isEmpty() {
    return waiters.isEmpty();
  }

  /** Adds a callback behind those that wait for the same offset. */
  public void add(long offset, C callback) {
    if (waiters.size() >= many) {
      // The offset may be reached late, and clients that time out send their requests again.
      waiters.removeIf(each -> hasGivenUp.test(each.callback));
      many = Math.max(FEW, 2 * waiters.size());
    }
    waiters.add(new Waiter<>(offset, number++, callback));
  }

  /** Removes and returns the callbacks up to an offset, in order. */
  public List<C> takeUpTo(long offset) {
    List<C> ready = new ArrayList<>();
    for (Waiter<C> w = waiters.peek(); w != null && w.offset <= offset; w = waiters.peek()) {
      ready.add(w.callback);
      waiters.poll();
    }
    return ready;
  }

  /** Removes and returns the callbacks above an offset, in order. */
  List<C> takeAbove(long offset) {
    List<C> above =
        waiters.stream().filter(w -> w.offset > offset).sorted().map(Waiter::callback).toList();
    waiters.removeIf(w -> w.offset > offset);
    return above;
  }
}
