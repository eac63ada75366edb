package io.barnabas.log.compaction;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.CleanableRange;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.concurrent.Defects;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the logs of a data directory in turn, the dirtiest first. It has its own platform
 * thread, because compacting one log may take long and must not delay deletions.
 */
public final class Cleaner {
  private static final Logger LOG = LoggerFactory.getLogger(Cleaner.class);

  /**
   * The cap on the cleaner's backoff. A longer backoff means never, and would overflow when added
   * to the current time.
   */
  private static final long MAX_BACKOFF_MS = TimeUnit.DAYS.toMillis(365);

  private record Candidate(LogParts log, CleanableRange cleanable) {}

  private final World world;
  private final Path directory;
  private final Iterable<LogParts> logs;
  private volatile CleanerOptions options;
  private final CleanerThrottle throttle;
  private final WorldThread thread;

  /** The uncleanable logs, each with the cleaner options under which its compaction failed. */
  private final Map<LogParts, CleanerOptions> uncleanable = new ConcurrentHashMap<>();

  // Only the cleaner's thread uses the following fields.
  /** The logs that were already tried in the current round, so that no log is retried endlessly. */
  private final Set<LogParts> tried = new HashSet<>();

  private long roundBeganNanos;

  /** The error message of each log whose last compaction attempt failed. */
  private final Map<LogParts, String> failures = new LinkedHashMap<>();

  public Cleaner(World world, CleanerOptions options, Path directory, Iterable<LogParts> logs) {
    this.world = world;
    this.directory = directory;
    this.logs = logs;
    this.options = options;
    throttle = new CleanerThrottle(world, options.ioMaxBytesPerSecond());
    thread = world.threads().startPlatform("barnabas-log-cleaner", this::run);
  }

  private void run() {
    while (throttle.sleepUntil(world.clock().nanoTime() + pauseNanos())) {
      beginRound();
      Optional<Candidate> next = dirtiestDueLog();
      while (next.isPresent()) {
        tried.add(next.get().log);
        compactLog(next.get().log);
        next = dirtiestDueLog();
      }
      uncleanable.keySet().removeIf(log -> !log.lifecycle().isUsable());
      reportFailures();
    }
  }

  /**
   * Reports the current compaction failures as the status of the background task. A failure is
   * dropped if its log was neither retried in this round nor is uncleanable, because that log is no
   * longer due.
   */
  private void reportFailures() {
    failures.keySet().removeIf(log -> !tried.contains(log) && !isUncleanable(log));
    failures.keySet().removeIf(log -> !isCompacted(log));
    TaskStatus status = world.tasks().of(LogDeclarations.COMPACTION);
    if (failures.isEmpty()) {
      status.succeeded(directory.toString());
      return;
    }
    Map.Entry<LogParts, String> first = failures.entrySet().iterator().next();
    String more = failures.size() > 1 ? " and %s more".formatted(failures.size() - 1) : "";
    status.failed(
        directory.toString(),
        "%s%s: %s".formatted(first.getKey().context().id.topicPartition(), more, first.getValue()));
  }

  private static boolean isCompacted(LogParts log) {
    return log.context().config().isCompacted() && log.lifecycle().isUsable();
  }

  private void postponeCompaction(LogParts log, Throwable reason) {
    LOG.warn("{} is compacted later: {}", log.context().id, reason.getMessage());
    tried.add(log);
    failures.put(log, String.valueOf(reason.getMessage()));
  }

  private void beginRound() {
    tried.clear();
    roundBeganNanos = world.clock().nanoTime();
  }

  private long pauseNanos() {
    return TimeUnit.MILLISECONDS.toNanos(Math.min(options.backoffMs(), MAX_BACKOFF_MS));
  }

  /** Applies changed cleaner options, beginning with the next log. Any thread may call this. */
  public void updateOptions(CleanerOptions changed) {
    options = changed;
    throttle.setRate(changed.ioMaxBytesPerSecond());
  }

  /**
   * Returns the log with the highest dirty ratio among those that are due for compaction. Empty if
   * there is none, or if the cleaner is stopping.
   */
  private Optional<Candidate> dirtiestDueLog() {
    Optional<Candidate> found = Optional.empty();
    if (!throttle.isRunning()) {
      return found;
    }
    for (LogParts log : logs) {
      Optional<Candidate> candidate = candidateIfDue(log);
      if (candidate.isPresent()
          && (found.isEmpty() || BY_DIRTY_RATIO.compare(candidate.get(), found.get()) > 0)) {
        found = candidate;
      }
    }
    return found;
  }

  private static final Comparator<Candidate> BY_DIRTY_RATIO =
      Comparator.comparingDouble(candidate -> candidate.cleanable.dirtyRatio());

  private Optional<Candidate> candidateIfDue(LogParts log) {
    if (!isCompacted(log)
        || log.compaction().isMoving()
        || isUncleanable(log)
        || tried.contains(log)) {
      return Optional.empty();
    }
    try {
      CleanableRange cleanable = log.compaction().cleanableRange();
      return cleanable.isDue(log.context().config())
          ? Optional.of(new Candidate(log, cleanable))
          : Optional.empty();
    } catch (TooManyFilesException e) {
      postponeCompaction(log, e);
      return Optional.empty();
    } catch (IOException e) {
      handleIoError(log, e);
      return Optional.empty();
    } catch (RuntimeException e) {
      markUncleanable(log, options, e);
      return Optional.empty();
    }
  }

  /**
   * Returns whether a log is excluded from compaction because an attempt failed. A change of the
   * dedupe buffer's capacity lifts the exclusion, because the log's keys may then fit.
   */
  public boolean isUncleanable(LogParts log) {
    @Nullable CleanerOptions before = uncleanable.get(log);
    return before != null && before.hasCapacityOf(options);
  }

  private void compactLog(LogParts log) {
    CleanerOptions now = options;
    failures.remove(log);
    try {
      if (CleaningPass.run(log, now, throttle)) {
        // The log may need another pass, if not all of its keys fitted into the offset map.
        tried.remove(log);
        // A busy log may keep the round from ever ending, but logs that have failed must still be
        // retried.
        if (world.clock().nanoTime() - roundBeganNanos >= pauseNanos()) {
          reportFailures();
          beginRound();
        }
      }
    } catch (CleaningAbortedException e) {
      if (e.getCause() == null) {
        LOG.debug("{} is not compacted now: {}", log.context().id, e.getMessage());
      } else {
        postponeCompaction(log, e);
      }
    } catch (NotWrittenException | TooManyFilesException e) {
      postponeCompaction(log, e);
    } catch (UncleanableException e) {
      markUncleanable(log, now, e);
    } catch (CorruptLogException e) {
      LOG.error("{} is not compacted, as it is corrupt: {}", log.context().id, e.getMessage());
    } catch (KafkaStorageException e) {
      postponeCompaction(log, e);
    } catch (IOException e) {
      handleIoError(log, e);
    } catch (OutOfMemoryError e) {
      // Memory outside the heap has run out. A full heap would have ended the JVM.
      postponeCompaction(log, e);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      // The records of a log may provoke such an error on every replica.
      markUncleanable(log, now, e);
    }
  }

  private void markUncleanable(LogParts log, CleanerOptions now, Throwable reason) {
    LOG.error(
        "{} is not compacted until it is reopened or log.cleaner.dedupe.buffer.size is"
            + " changed",
        log.context().id,
        reason);
    uncleanable.put(log, now);
    failures.put(log, String.valueOf(reason.getMessage()));
  }

  /**
   * Passes an I/O error of compaction to the log, which fails its data directory or marks itself as
   * corrupt. The error is ignored if the log was closed meanwhile, because its files may be gone.
   */
  private void handleIoError(LogParts log, IOException e) {
    if (log.lifecycle().isUsable()) {
      log.lifecycle().handleIoError(e);
    }
  }

  /** Aborts the running compaction, and waits until the cleaner's thread has ended. */
  public void stop() {
    throttle.stop();
    thread.join();
  }
}
