package io.barnabas.server.api;

import io.barnabas.coordinator.group.GroupReads;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory for the subscriptions and metadata of all group members on this node. Beyond
 * the limit, new members must ask again until others have left. Without it they would fill the heap
 * of one coordinator after the other.
 */
final class GroupMemory {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMemory.class);

  /**
   * The least time between two counts. Refused clients ask again at once, and a count visits every
   * member.
   */
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Groups groups;
  private final Clock clock;
  private final long maxBytes;
  private final RareLog refusals;
  private final ReentrantLock lock = new ReentrantLock();

  /** The last count, plus all bytes received since. Members that leave are not subtracted. */
  private long saidBytes;

  private long countedNanos;

  GroupMemory(Groups groups, Clock clock, long maxBytes) {
    this.groups = groups;
    this.clock = clock;
    this.maxBytes = maxBytes;
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), 1);
    countedNanos = clock.nanoTime() - COUNT_NANOS;
  }

  /**
   * Whether there is room for a member's bytes. Counts them if so.
   *
   * @param isNew whether the member joins; members that belong to a group are never refused
   */
  boolean take(long bytes, boolean isNew) {
    lock.lock();
    try {
      if (isNew && saidBytes + bytes > maxBytes) {
        count();
      }
      if (!isNew || saidBytes + bytes <= maxBytes) {
        saidBytes += bytes;
        return true;
      }
      if (refusals.isDue("")) {
        LOG.warn(
            "Consumers cannot join groups at present: the subscriptions and metadata of this"
                + " node's group members take {} MiB. The limit is {} MiB, a quarter of the heap."
                + " Give the node a larger heap (-Xmx in BARNABAS_JVM_OPTIONS)",
            saidBytes >> 20,
            maxBytes >> 20);
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private void count() {
    long now = clock.nanoTime();
    if (now - countedNanos >= COUNT_NANOS) {
      countedNanos = now;
      saidBytes =
          groups.coordinator().readLoaded(GroupReads::memberBytes).stream()
              .mapToLong(Long::longValue)
              .sum();
    }
  }
}
