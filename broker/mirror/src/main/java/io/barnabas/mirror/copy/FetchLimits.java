package io.barnabas.mirror.copy;

import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;
import java.util.concurrent.TimeUnit;

/** The rate limit and the memory that the fetchers of one mirror share on a node. Thread-safe. */
final class FetchLimits {
  static final int MAX_FETCHERS = 128;

  /**
   * The maximum size of the responses of all of a mirror's fetchers together. Only a single larger
   * batch exceeds a fetcher's part.
   */
  private static final int TOTAL_BYTES = 16 << 20;

  /**
   * The maximum size of the responses of all mirrors on a node. With many mirrors, each gets an
   * equal part of it.
   */
  private static final int NODE_BYTES = 32 << 20;

  private static final int MAX_FETCH_BYTES = 4 << 20;

  /**
   * The number of fetches over which a second's rate limit is divided, because smaller fetches
   * spread the load evenly.
   */
  private static final int FETCHES_PER_SECOND = 2;

  private final Clock clock;
  private final TokenBucket bucket;
  private volatile long bytesPerSecond;
  private volatile int fetchers = 1;
  private volatile int mirrorBytes = TOTAL_BYTES;

  FetchLimits(Clock clock) {
    this.clock = clock;
    bucket =
        new TokenBucket(
            new TokenBucket.Terms(TimeUnit.SECONDS.toNanos(1), TimeUnit.DAYS.toNanos(1)),
            clock.nanoTime());
  }

  /**
   * Sets the mirror's rate limit in bytes per second (0 for none), and the number of mirrors that
   * share the node's memory.
   */
  void configure(long limit, int mirrors) {
    mirrorBytes = Math.min(TOTAL_BYTES, NODE_BYTES / mirrors);
    bytesPerSecond = limit;
  }

  void shareAmong(int count) {
    fetchers = Math.max(1, count);
  }

  int maxFetchBytes() {
    long limit = bytesPerSecond;
    long total = limit == 0 ? mirrorBytes : Math.min(mirrorBytes, limit / FETCHES_PER_SECOND);
    return Math.clamp(total / fetchers, 1, MAX_FETCH_BYTES);
  }

  /** Counts fetched bytes. Returns the nanoseconds until the next fetch may be sent. */
  long chargeRateLimit(int bytes) {
    long limit = bytesPerSecond;
    return limit == 0 ? 0 : bucket.take(clock.nanoTime(), bytes, (double) limit);
  }
}
