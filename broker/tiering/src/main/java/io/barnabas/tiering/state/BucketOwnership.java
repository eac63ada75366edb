package io.barnabas.tiering.state;

import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What this node has last found out about the owner of the cluster's namespace. A cluster that was
 * started from copies of another one's disks has the same namespace, and must leave it alone.
 * Thread-safe.
 */
public final class BucketOwnership {
  /** The result of a check of which cluster owns the namespace in the bucket. */
  public sealed interface Verdict {}

  /**
   * No check has succeeded yet.
   *
   * @param failure of the last attempt
   */
  public record Unchecked(Optional<String> failure) implements Verdict {}

  /**
   * The newest token is this cluster's, but this cluster may be a copy of another that still runs
   * and will write the next token.
   */
  public record Unconfirmed() implements Verdict {}

  /** No other cluster uses the namespace. */
  public record Owned() implements Verdict {}

  /**
   * Another cluster has written the newest token.
   *
   * @param sinceNanos when this node first found such a token
   */
  public record Foreign(OwnerToken token, long sinceNanos) implements Verdict {
    public String reason() {
      return ("Another cluster with copies of the same disks has used the bucket until %s, so this"
              + " one neither writes nor deletes there. If that cluster is gone for good, or once"
              + " this one has its own copy of the bucket, run 'barnabas tiering claim'")
          .formatted(Instant.ofEpochMilli(token.timeMs()).truncatedTo(ChronoUnit.SECONDS));
    }
  }

  private final Clock clock;
  private volatile Verdict verdict = new Unchecked(Optional.empty());

  public BucketOwnership(Clock clock) {
    this.clock = clock;
  }

  public Verdict verdict() {
    return verdict;
  }

  public void set(Verdict found) {
    verdict = found;
  }

  /** Whether this node may delete objects and replace backups. */
  public boolean isOwner() {
    return verdict instanceof Owned;
  }

  /**
   * Returns whether this node may upload objects, which is false until the first check. Throws if
   * that check failed, or if another cluster owns the namespace.
   */
  public boolean allowsUploads() throws IOException {
    return switch (verdict) {
      case Owned _, Unconfirmed _ -> true;
      case Foreign foreign -> throw new IOException(foreign.reason());
      case Unchecked(Optional<String> failure) -> {
        if (failure.isPresent()) {
          throw new IOException(failure.get());
        }
        yield false;
      }
    };
  }

  /**
   * Returns a failure report if another cluster owns the namespace, so that this shows even on a
   * node with nothing to upload.
   */
  public Optional<TieredPartition> report() {
    if (!(verdict instanceof Foreign foreign)) {
      return Optional.empty();
    }
    long ageMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - foreign.sinceNanos());
    var failure = new TieredPartition.Failure(ageMs, foreign.reason());
    return Optional.of(TieredPartition.failing(RemoteSegmentsTopic.NAME, 0, failure));
  }
}
