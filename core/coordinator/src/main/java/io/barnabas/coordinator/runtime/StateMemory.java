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
 * Bounds the heap for the states of all partitions of a coordinator. New names are refused first.
 * The last fifth is a reserve, so that the known ones go on working. New ones in the reserve, and
 * all growth in its second half, get only the rations of {@link HeapRationing}.
 *
 * <p>Stored state is always loaded. If it exceeds the bound, as it may after a failover, the
 * reserve lies on top of it. Thread-safe.
 */
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);

  /** Refused clients retry at once, and a count visits every member or transactional id. */
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final HeapAllowance heap;
  private final RareLog refusals;
  private final CommandBacklog backlog;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final List<CountedState> states = new ArrayList<>();
  private final HeapRationing scarce = new HeapRationing();
  private long countedBytes;
  private long countedNanos;

  /** The size of a loaded state that exceeds the bound, with the reserve on top; else zero. */
  private long loadedCeilingBytes;

  /** The growth since the last count. Only a count notices what was freed. */
  private long grownBytes;

  /** Knows no state yet. */
  public StateMemory(Clock clock, HeapAccount account, HeapShare share) {
    this.clock = clock;
    heap = account.of(share);
    backlog = new CommandBacklog(account.of(CoordinatorDeclarations.QUEUED_JOINS));
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), 1);
    countedNanos = clock.nanoTime() - COUNT_NANOS;
  }

  /** The long commands that are not decided yet. */
  CommandBacklog backlog() {
    return backlog;
  }

  /** Counts a loaded state from now on. */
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
      claim();
      heap.recountWith(this::recount);
    } finally {
      lock.unlock();
    }
  }

  void remove(CountedState state) {
    lock.lock();
    try {
      states.remove(state);
      scarce.forget(state);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether the state may grow by so much. Counts the growth if so.
   *
   * @param user as in {@link Coordinator#submit(String, Object, String)}
   */
  boolean take(CountedState state, HeapGrowth growth, Optional<String> user) {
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
          scarce.take(growth, user, state);
        }
        grownBytes += growth.bytes();
        claim();
        return true;
      }
      heap.refused();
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

  /** New names leave a tenth of the reserve to the known ones, however many users there are. */
  private boolean fitsRation(HeapGrowth growth, Optional<String> user) {
    long limitBytes = heap.limitBytes();
    return bytesAfter(growth) <= (growth.isNew() ? limitBytes - reserveBytes() / 10 : ceiling())
        && scarce.allows(growth, user, limitBytes);
  }

  private long bytesAfter(HeapGrowth growth) {
    return countedBytes + grownBytes + growth.bytes();
  }

  /** Short transactions can add up to the reserve within a second, and are long gone by then. */
  private boolean isCountDue() {
    return grownBytes >= reserveBytes() / 4 || clock.nanoTime() - countedNanos >= COUNT_NANOS;
  }

  private void count() {
    countedBytes = states.stream().mapToLong(each -> each.bytes().getAsLong()).sum();
    countedNanos = clock.nanoTime();
    grownBytes = 0;
    loadedCeilingBytes = Math.min(loadedCeilingBytes, countedBytes + reserveBytes());
    claim();
    if (countedBytes < heap.limitBytes() - reserveBytes() * 5 / 4) {
      scarce.clear();
    } else {
      scarce.count();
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

  /** Borrows the reserve together with the state, so that other shares cannot take it away. */
  private void claim() {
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
