package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.CoordinatorDeclarations;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap taken by the states of all partitions of a coordinator. New names (groups or
 * transactional IDs) are refused first: the last fifth of the limit is a reserve that keeps the
 * existing ones working. New names within the reserve, and all growth in its second half, get only
 * the rations of {@link HeapRationing}.
 *
 * <p>Stored state is always loaded. If it exceeds the limit, as it may after a failover, the
 * reserve is added on top of it. Thread-safe.
 */
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);

  /**
   * The usual minimum interval between two recounts of the states. Refused clients retry at once,
   * and a count visits every member or transactional ID.
   */
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final HeapAllowance heap;
  private final RareLog refusals;
  private final CommandBacklog backlog;
  private final ReentrantLock lock = new ReentrantLock();

  // The lock guards the following fields.
  private final List<CountedState> states = new ArrayList<>();
  private final HeapRationing rationing = new HeapRationing();
  private long countedBytes;
  private long countedNanos;

  /**
   * The raised limit that applies after loaded state has exceeded the normal one: that state's size
   * plus the reserve. Otherwise zero.
   */
  private long loadedCeilingBytes;

  /**
   * The growth of the states since they were last counted. Only a new count notices what was freed.
   */
  private long grownBytes;

  public StateMemory(Clock clock, HeapAccount account, HeapShare share) {
    this.clock = clock;
    heap = account.of(share);
    backlog = new CommandBacklog(account.of(CoordinatorDeclarations.QUEUED_JOINS));
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), 1);
    countedNanos = clock.nanoTime() - COUNT_NANOS;
  }

  /** Returns the limiter for the heap of large commands that are not decided yet. */
  CommandBacklog backlog() {
    return backlog;
  }

  /**
   * Starts counting a loaded partition's state against the limit. The state is accepted even if it
   * exceeds the limit.
   */
  void add(CountedState state) {
    long loadedBytes = state.bytes().getAsLong();
    lock.lock();
    try {
      states.add(state);
      countedBytes += loadedBytes;
      if (loadedBytes > 0 && countedBytes + grownBytes + reserveBytes() > ceiling()) {
        count();
        loadedCeilingBytes = countedBytes + reserveBytes();
      }
      updateHeapAccount();
      heap.recountWith(this::recount);
    } finally {
      lock.unlock();
    }
  }

  void remove(CountedState state) {
    lock.lock();
    try {
      states.remove(state);
      rationing.forget(state);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether a partition's state may grow by this much, and counts the growth if so.
   *
   * @param user the user whose ration is charged while the heap is nearly full, if any
   */
  boolean tryGrow(CountedState state, HeapGrowth growth, Optional<String> user) {
    if (growth.bytes() <= 0) {
      return true;
    }
    lock.lock();
    try {
      if (!fitsFreely(growth) && !fitsRation(growth, user) && isCountDue()) {
        count();
      }
      boolean isFree = fitsFreely(growth) || !growth.isRefusable();
      if (isFree || fitsRation(growth, user)) {
        if (!isFree) {
          rationing.chargeGrowth(growth, user, state);
        }
        grownBytes += growth.bytes();
        updateHeapAccount();
        return true;
      }
      heap.recordRefusal();
      if (refusals.isDue("")) {
        LOG.warn(
            "This node refuses requests with COORDINATOR_NOT_AVAILABLE, because its {} take {} MiB"
                + " of the heap. They grow freely up to {} MiB, and not beyond {} MiB. Give the"
                + " node a larger heap (-Xmx in BARNABAS_JVM_OPTIONS)",
            heap.share().contents(),
            (countedBytes + grownBytes) >> 20,
            (heap.limitBytes() - reserveBytes()) >> 20,
            ceiling() >> 20);
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private boolean fitsFreely(HeapGrowth growth) {
    long rationedBytes = growth.name().isPresent() ? reserveBytes() / 2 : 0;
    return bytesAfter(growth)
        <= (growth.isNew() ? heap.limitBytes() - reserveBytes() : ceiling() - rationedBytes);
  }

  /**
   * Returns whether a growth fits into the reserve and into the rations of its name and user. New
   * names must leave a tenth of the reserve to existing ones, however many users there are.
   */
  private boolean fitsRation(HeapGrowth growth, Optional<String> user) {
    long limitBytes = heap.limitBytes();
    return bytesAfter(growth) <= (growth.isNew() ? limitBytes - reserveBytes() / 10 : ceiling())
        && rationing.allows(growth, user, limitBytes);
  }

  private long bytesAfter(HeapGrowth growth) {
    return countedBytes + grownBytes + growth.bytes();
  }

  /**
   * Returns whether the states should be recounted: after the usual interval, or after much growth.
   * Short transactions can add up to the whole reserve within a second, although they have long
   * been freed.
   */
  private boolean isCountDue() {
    return grownBytes >= reserveBytes() / 4 || clock.nanoTime() - countedNanos >= COUNT_NANOS;
  }

  private void count() {
    countedBytes = states.stream().mapToLong(each -> each.bytes().getAsLong()).sum();
    countedNanos = clock.nanoTime();
    grownBytes = 0;
    loadedCeilingBytes = Math.min(loadedCeilingBytes, countedBytes + reserveBytes());
    updateHeapAccount();
    if (countedBytes < heap.limitBytes() - reserveBytes() * 5 / 4) {
      rationing.clear();
    } else {
      rationing.recount();
    }
  }

  private void recount() {
    lock.lock();
    try {
      count();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Reports the states' size plus a reserve to the heap account, so that other heap shares cannot
   * borrow that reserve.
   */
  private void updateHeapAccount() {
    long bytes = countedBytes + grownBytes;
    heap.set(Math.max(bytes, Math.min(bytes + bytes / 4, ceiling())));
  }

  private long reserveBytes() {
    return heap.limitBytes() / 5;
  }

  private long ceiling() {
    return Math.max(heap.limitBytes(), loadedCeilingBytes);
  }
}
