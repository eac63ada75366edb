package io.barnabas.tiering.upload;

import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.replica.Replica;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.read.StoreReader;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.LogSummary;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.KafkaStorageException;

/** A tiered partition while one open replica leads it in one epoch. Thread-safe. */
final class LedPartition {

  private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * How long failures must last before they are reported. Shorter ones are part of every failover.
   */
  private static final long REPORTED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** A run of failed attempts. */
  private record Failures(long firstNanos, long lastNanos, String reason) {
    boolean isLasting() {
      return lastNanos - firstNanos >= REPORTED_AFTER_NANOS;
    }
  }

  private final Clock clock;
  private final LogKey key;
  private final Replica replica;
  private final int leaderEpoch;
  private final RelistJobs relistJobs;
  private final AtomicReference<Optional<LogSummary>> known =
      new AtomicReference<>(Optional.empty());
  private volatile Optional<Failures> failures = Optional.empty();

  LedPartition(World world, LogKey key, Replica replica, int leaderEpoch) {
    clock = world.clock();
    relistJobs = new RelistJobs(world);
    this.key = key;
    this.replica = replica;
    this.leaderEpoch = leaderEpoch;
  }

  LogKey key() {
    return key;
  }

  Replica replica() {
    return replica;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  RelistJobs relistJobs() {
    return relistJobs;
  }

  boolean isLed() {
    return replica.tiering().electedEpoch().equals(OptionalInt.of(leaderEpoch));
  }

  SegmentCommand claimCommand() {
    return new SegmentCommand.Claim(
        key,
        leaderEpoch,
        replica.log().view().logStartOffset(),
        summary().map(log -> log.range().endOffset()).orElse(-1L));
  }

  /**
   * Returns the latest known summary of the partition's remote segments, or empty before its first
   * claim.
   */
  Optional<LogSummary> summary() {
    return Objects.requireNonNull(known.get());
  }

  /**
   * Sends a command to the coordinator, and completes with the latest range of remote offsets.
   * Fails if the response shows that the list has lost entries. Only a claim marks those for the
   * sweep, so only a claim's response then replaces the known summary.
   */
  CompletableFuture<TieredRange> submit(SegmentClient client, SegmentCommand command) {
    Optional<LogSummary> before = summary();
    return client
        .submit(command)
        .thenApply(committed -> {
          if (before.filter(committed::isOlderThan).isEmpty()) {
            return updateSummary(committed);
          }
          if (command instanceof SegmentCommand.Claim) {
            replaceSummary(committed);
          }
          throw new KafkaStorageException(RemoteSegmentsTopic.NAME + " has lost entries");
        });
  }

  /**
   * Replaces the known summary even if the new one has lower offsets. The replica gets the new
   * range with the next claim.
   */
  void replaceSummary(LogSummary committed) {
    known.set(Optional.of(committed));
    replica.tiering().requestRangeAgain();
  }

  /**
   * Keeps the newer of the known and a received summary, since responses may arrive out of order,
   * and returns its range.
   */
  private TieredRange updateSummary(LogSummary committed) {
    return known
        .updateAndGet(old -> Optional.of(old.filter(committed::isOlderThan).orElse(committed)))
        .orElseThrow()
        .range();
  }

  /** Notes a failed attempt, and returns its reason on one line. */
  String recordFailure(Throwable failure) {
    long now = clock.nanoTime();
    String reason = StoreFailures.reason(failure);
    failures =
        Optional.of(new Failures(failures.map(Failures::firstNanos).orElse(now), now, reason));
    return reason;
  }

  void clearFailures() {
    failures = Optional.empty();
  }

  /** The reason of the last attempt, if that has failed. */
  Optional<String> failure() {
    return failures.map(Failures::reason);
  }

  boolean isFailing() {
    return failures.isPresent();
  }

  boolean hasLastingFailure() {
    return failures.filter(Failures::isLasting).isPresent();
  }

  /**
   * Returns the time left until the next attempt, or 0 without failures. The pause is a quarter of
   * how long the failures have lasted, within bounds.
   */
  long backoffNanos(long maxNanos) {
    return failures
        .map(run ->
            run.lastNanos()
                + Math.clamp((run.lastNanos() - run.firstNanos()) / 4, MIN_BACKOFF_NANOS, maxNanos)
                - clock.nanoTime())
        .orElse(0L);
  }

  /**
   * Reports the partition's tiering state. The lag is computed from the local log, so it also grows
   * while all uploads fail or hang.
   */
  TieredPartition report(StoreReader reader) {
    Optional<LogSummary> log = summary();
    UploadBacklog backlog = replica.tiering().backlog();
    return new TieredPartition(
        replica.id().topic(),
        key.partition(),
        replica.view().logStartOffset(),
        replica.log().view().logStartOffset(),
        log.map(each -> each.range().endOffset()).orElse(-1L),
        log.map(LogSummary::sizeBytes).orElse(0L),
        log.map(LogSummary::segmentCount).orElse(0),
        backlog.closedBytes(),
        backlog.closedSegments(),
        replica.tiering().bytesToCopy(),
        failures
            .filter(Failures::isLasting)
            .map(run ->
                new TieredPartition.Failure(
                    TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - run.firstNanos()),
                    run.reason()))
            .or(() -> reader.failure(replica.id(), replica.view().logStartOffset())));
  }
}
