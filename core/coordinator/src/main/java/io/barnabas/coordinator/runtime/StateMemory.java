package io.barnabas.coordinator.runtime;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the heap for the states of all partitions of a coordinator. New groups or transactional
 * ids are refused first. The last fifth is a reserve, so that the known ones go on working.
 *
 * <p>Stored state is always loaded. If it exceeds the bound, as it may after a failover, the
 * reserve lies on top of it. Thread-safe.
 */
public final class StateMemory {
  private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);

  /** Refused clients retry at once, and a count visits every member or transactional id. */
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final String contents;
  private final long maxBytes;
  private final long reserveBytes;
  private final RareLog refusals;
  private final CommandBacklog backlog;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final List<LongSupplier> states = new ArrayList<>();
  private long countedBytes;
  private long countedNanos;
  private long ceilingBytes;

  /** The growth since the last count. Only a count notices what was freed. */
  private long grownBytes;

  /**
   * Knows no state yet.
   *
   * @param contents names the state in the log, such as "groups"
   */
  public StateMemory(Clock clock, String contents, long maxBytes) {
    this.clock = clock;
    this.contents = contents;
    this.maxBytes = maxBytes;
    reserveBytes = maxBytes / 5;
    ceilingBytes = maxBytes;
    backlog = new CommandBacklog(maxBytes / 10);
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), 1);
    countedNanos = clock.nanoTime() - COUNT_NANOS;
  }

  /** The long commands that are not decided yet. They may take a tenth on top of the bound. */
  CommandBacklog backlog() {
    return backlog;
  }

  /** Counts a loaded state from now on. The supplier gives its present size. */
  void add(LongSupplier state) {
    long loadedBytes = state.getAsLong();
    lock.lock();
    try {
      states.add(state);
      countedBytes += loadedBytes;
      if (loadedBytes > 0 && countedBytes + grownBytes + reserveBytes > ceilingBytes) {
        count();
        ceilingBytes = Math.max(maxBytes, countedBytes + reserveBytes);
      }
    } finally {
      lock.unlock();
    }
  }

  void remove(LongSupplier state) {
    lock.lock();
    try {
      states.remove(state);
    } finally {
      lock.unlock();
    }
  }

  /** Whether the state may grow by so much. Counts the growth if so. */
  boolean take(HeapGrowth growth) {
    if (growth.bytes() <= 0) {
      return true;
    }
    lock.lock();
    try {
      if (!fits(growth) && isCountDue()) {
        count();
      }
      if (fits(growth) || !growth.isRefusable()) {
        grownBytes += growth.bytes();
        return true;
      }
      if (refusals.isDue("")) {
        LOG.warn(
            "This node refuses requests with COORDINATOR_NOT_AVAILABLE, because its {} take {} MiB"
                + " of the heap. New ones are refused at {} MiB, and any growth at {} MiB. Give the"
                + " node a larger heap (-Xmx in BARNABAS_JVM_OPTIONS)",
            contents,
            (countedBytes + grownBytes) >> 20,
            (maxBytes - reserveBytes) >> 20,
            ceilingBytes >> 20);
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private boolean fits(HeapGrowth growth) {
    long limitBytes = growth.isNew() ? maxBytes - reserveBytes : ceilingBytes;
    return countedBytes + grownBytes + growth.bytes() <= limitBytes;
  }

  /** Short transactions can add up to the reserve within a second, and are long gone by then. */
  private boolean isCountDue() {
    return grownBytes >= reserveBytes / 4 || clock.nanoTime() - countedNanos >= COUNT_NANOS;
  }

  private void count() {
    countedBytes = states.stream().mapToLong(LongSupplier::getAsLong).sum();
    countedNanos = clock.nanoTime();
    grownBytes = 0;
    ceilingBytes = Math.clamp(countedBytes + reserveBytes, maxBytes, ceilingBytes);
  }
}
