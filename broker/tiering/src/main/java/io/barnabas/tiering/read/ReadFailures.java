package io.barnabas.tiering.read;

import io.barnabas.reports.tiering.TieredPartition.Failure;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;

/** The partitions whose tiered records cannot be read, for reports. Thread-safe. */
final class ReadFailures {
  private static final int MAX_PARTITIONS = 1_000;
  private static final int MAX_REASON_LENGTH = 500;
  private static final long REPORTED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * The time without a further failure after which a partition's read failures are no longer
   * reported. A hanging download must time out sooner.
   */
  private static final long FORGOTTEN_AFTER_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A run of failed reads, with the offset and the reason of the last. */
  private record Run(long firstNanos, long lastNanos, long offset, String reason) {
    boolean isOver(long nowNanos) {
      return nowNanos - lastNanos >= FORGOTTEN_AFTER_NANOS;
    }

    Run after(Run earlier) {
      return earlier.isOver(lastNanos)
          ? this
          : new Run(earlier.firstNanos, lastNanos, offset, reason);
    }
  }

  private final Clock clock;
  private final Map<TopicIdPartition, Run> runs = new ConcurrentHashMap<>();

  ReadFailures(Clock clock) {
    this.clock = clock;
  }

  void failed(TopicIdPartition id, long offset, IOException failure) {
    long now = clock.nanoTime();
    if (runs.size() >= MAX_PARTITIONS
        && !runs.containsKey(id)
        && !runs.values().removeIf(run -> run.isOver(now))) {
      return;
    }
    String cause =
        (failure instanceof NoSuchFileException ? "no such object: " : "") + failure.getMessage();
    String reason =
        "offset %s of %s cannot be read: %s".formatted(offset, id.topicPartition(), cause);
    Run latest = new Run(now, now, offset, Printable.line(reason, MAX_REASON_LENGTH));
    runs.merge(id, latest, (earlier, _) -> latest.after(earlier));
  }

  /**
   * Clears a partition's read failure if a successful read covers the failed offset. A read of
   * other offsets proves nothing, because it may come from the cache or from another object.
   */
  void succeeded(TopicIdPartition id, long firstOffset, long lastOffset) {
    runs.computeIfPresent(
        id, (_, run) -> firstOffset <= run.offset && run.offset <= lastOffset ? null : run);
  }

  void forget(TopicIdPartition id) {
    runs.remove(id);
  }

  Optional<Failure> lastingFailure(TopicIdPartition id, long logStartOffset) {
    return Optional.ofNullable(runs.get(id))
        .filter(run -> run.offset >= logStartOffset && !run.isOver(clock.nanoTime()))
        .filter(run -> run.lastNanos - run.firstNanos >= REPORTED_AFTER_NANOS)
        .map(run ->
            new Failure(
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - run.firstNanos), run.reason));
  }
}
