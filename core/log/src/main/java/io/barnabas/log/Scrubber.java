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
 * Reads the logs of a directory in turn, slowly, and compares them with their checksums. Begins
 * again after a long pause. Otherwise corruption of old records would stay unnoticed until the
 * other replicas are corrupt, too. Any thread may call {@link #add} and {@link #remove}; the rest
 * runs on the housekeeper's thread.
 */
final class Scrubber {
  /** The bytes that are read at a time. */
  private static final int STEP_BYTES = 1 << 20;

  /** The pause before the first log, because a starting node needs its disks. */
  private static final long FIRST_PAUSE_MS = 5_000;

  private record Change(PartitionLog log, boolean isOpen) {}

  private final Clock clock;
  private final Housekeeper housekeeper;
  private final LogDirectoryOptions options;

  /** The openings and closings of logs that the housekeeper has not seen yet, in order. */
  private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean running = new AtomicBoolean();

  // Used by the housekeeper's thread only.
  private final Set<PartitionLog> unread = new LinkedHashSet<>();

  /** The time at which each log was read to its end, the earliest first. */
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
        housekeeper.later(FIRST_PAUSE_MS, this::step);
      }
    }
  }

  /** Removes a log that was closed, so that it can leave the memory soon. */
  void remove(PartitionLog log) {
    if (options.scrubBytesPerSecond() > 0) {
      changes.add(new Change(log, false));
    }
  }

  private void takeChanges() {
    for (Change next = changes.poll(); next != null; next = changes.poll()) {
      if (next.isOpen) {
        unread.add(next.log);
      } else {
        unread.remove(next.log);
        readNanos.remove(next.log);
      }
    }
  }

  private void step() {
    takeChanges();
    PartitionLog log = reading == null ? begin() : reading;
    if (log == null) {
      housekeeper.later(untilDueMs(), this::step);
      return;
    }
    if (!readOn(log)) {
      reading = null;
      if (log.isUsable()) {
        readNanos.put(log, clock.nanoTime());
      }
    }
    long bytes = Math.min(STEP_BYTES, log.sizeBytes());
    housekeeper.later(1 + 1_000 * bytes / options.scrubBytesPerSecond(), this::step);
  }

  /** Begins with the next log; null if none is due. */
  private @Nullable PartitionLog begin() {
    PartitionLog log = unread.stream().findFirst().orElse(null);
    if (log == null && !readNanos.isEmpty() && untilDueMs() <= 0) {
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

  /** Reads a part of a log; whether more of it is left. */
  private boolean readOn(PartitionLog log) {
    if (nextOffset >= untilOffset || !log.isUsable()) {
      return false;
    }
    try {
      long before = nextOffset;
      nextOffset = log.verify(before, STEP_BYTES);
      // The offset stays the same if the log was truncated below it.
      return nextOffset > before;
    } catch (CorruptLogException e) {
      // The log has called the directory's listener.
      return false;
    }
  }

  /** The time until a log is due again, or until the next look for new ones. */
  private long untilDueMs() {
    if (readNanos.isEmpty()) {
      return FIRST_PAUSE_MS;
    }
    long first = readNanos.values().iterator().next();
    long passed = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - first);
    return Math.min(FIRST_PAUSE_MS, options.scrubPauseMs() - passed);
  }
}
