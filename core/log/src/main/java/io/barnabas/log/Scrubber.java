package io.barnabas.log;

import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Clock;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Slowly reads the logs of a data directory in turn and verifies their checksums, and repeats that
 * after a long pause. Otherwise corruption of old records could stay unnoticed until the other
 * replicas are corrupt too. Any thread may call {@link #add} and {@link #remove}. Everything else
 * runs on the housekeeper's thread.
 */
final class Scrubber {
  /** The number of bytes that one step verifies. */
  private static final int STEP_BYTES = 1 << 20;

  /**
   * The delay before the first log is verified, because a starting node needs its disks. It is also
   * the interval of checks for new logs.
   */
  private static final long FIRST_PAUSE_MS = 5_000;

  private record Change(PartitionLog log, boolean isOpen) {}

  private final Clock clock;
  private final Housekeeper housekeeper;
  private final LogDirectoryOptions options;

  /**
   * The logs that were opened or closed, in order, and that the housekeeper's thread has not
   * processed yet.
   */
  private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean running = new AtomicBoolean();

  // Only the housekeeper's thread uses the following fields.
  private final Set<PartitionLog> unread = new LinkedHashSet<>();

  /** The monotonic time at which each log was last verified to its end, the earliest first. */
  private final Map<PartitionLog, Long> readNanos = new LinkedHashMap<>();

  private @Nullable PartitionLog reading;
  private long nextOffset;
  private long untilOffset;

  Scrubber(Clock clock, Housekeeper housekeeper, LogDirectoryOptions options) {
    this.clock = clock;
    this.housekeeper = housekeeper;
    this.options = options;
  }

  void add(PartitionLog log) {
    if (options.scrubBytesPerSecond() > 0) {
      changes.add(new Change(log, true));
      if (running.compareAndSet(false, true)) {
        housekeeper.schedule(FIRST_PAUSE_MS, this::verifyNextChunk);
      }
    }
  }

  /** Stops verifying a log that was closed, so that it can be garbage collected soon. */
  void remove(PartitionLog log) {
    if (options.scrubBytesPerSecond() > 0) {
      changes.add(new Change(log, false));
    }
  }

  private void applyQueuedChanges() {
    for (Change next = changes.poll(); next != null; next = changes.poll()) {
      if (next.isOpen) {
        unread.add(next.log);
      } else {
        unread.remove(next.log);
        readNanos.remove(next.log);
      }
    }
  }

  private void verifyNextChunk() {
    applyQueuedChanges();
    PartitionLog log = reading == null ? selectNextLog() : reading;
    if (log == null) {
      housekeeper.schedule(untilNextLogDueMs(), this::verifyNextChunk);
      return;
    }
    if (!verifyMoreOf(log)) {
      reading = null;
      if (log.isUsable()) {
        readNanos.put(log, clock.nanoTime());
      }
    }
    long bytes = Math.min(STEP_BYTES, log.sizeBytes());
    housekeeper.schedule(1 + 1_000 * bytes / options.scrubBytesPerSecond(), this::verifyNextChunk);
  }

  /**
   * Selects the next log to verify, preferring logs that were never verified. Returns null if no
   * log is due.
   */
  private @Nullable PartitionLog selectNextLog() {
    PartitionLog log = unread.stream().findFirst().orElse(null);
    if (log == null && !readNanos.isEmpty() && untilNextLogDueMs() <= 0) {
      log = readNanos.keySet().iterator().next();
    }
    if (log != null) {
      unread.remove(log);
      readNanos.remove(log);
      reading = log;
      nextOffset = log.view().logStartOffset();
      untilOffset = log.view().logEndOffset();
    }
    return log;
  }

  /** Verifies the next part of a log, and returns whether more of it remains. */
  private boolean verifyMoreOf(PartitionLog log) {
    if (nextOffset >= untilOffset || !log.isUsable()) {
      return false;
    }
    try {
      long before = nextOffset;
      nextOffset = log.verifyChecksums(before, STEP_BYTES);
      // The offset does not advance if the log was truncated below it.
      return nextOffset > before;
    } catch (CorruptLogException e) {
      // The log has already notified the data directory's corruption listener.
      return false;
    }
  }

  /**
   * Returns the milliseconds until a log is due for verification again, or until the next check for
   * new logs.
   */
  private long untilNextLogDueMs() {
    if (readNanos.isEmpty()) {
      return FIRST_PAUSE_MS;
    }
    long first = readNanos.values().iterator().next();
    long passed = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - first);
    return Math.min(FIRST_PAUSE_MS, options.scrubPauseMs() - passed);
  }
}
