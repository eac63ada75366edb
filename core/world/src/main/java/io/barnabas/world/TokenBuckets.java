package io.barnabas.world;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Keeps a {@link TokenBucket} for each recently active user. Users may choose their names, so the
 * number of buckets is bounded: beyond the limit, new users share a bucket. Thread-safe.
 *
 * @param <K> the name of a user
 */
public final class TokenBuckets<K> {
  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final int maxBuckets;
  private final Function<K, TokenBucket.Terms> terms;
  private final UnaryOperator<K> shared;
  private final Map<K, TokenBucket> buckets = new ConcurrentHashMap<>();
  private final AtomicLong lastSweep;

  /**
   * Creates an empty set of buckets.
   *
   * @param maxBuckets the number of buckets from which new users share one
   * @param shared maps a user to the name of the bucket that it shares when the limit is reached
   */
  public TokenBuckets(
      Clock clock, int maxBuckets, Function<K, TokenBucket.Terms> terms, UnaryOperator<K> shared) {
    this.clock = clock;
    this.maxBuckets = maxBuckets;
    this.terms = terms;
    this.shared = shared;
    lastSweep = new AtomicLong(clock.nanoTime());
  }

  public TokenBucket bucketOf(K user) {
    TokenBucket known = buckets.get(user);
    if (known != null) {
      return known;
    }
    long now = clock.nanoTime();
    if (buckets.size() >= maxBuckets) {
      long last = lastSweep.get();
      if (now - last > SWEEP_NANOS && lastSweep.compareAndSet(last, now)) {
        buckets.values().removeIf(bucket -> bucket.isFull(now));
      }
    }
    return buckets.computeIfAbsent(
        buckets.size() < maxBuckets ? user : shared.apply(user),
        name -> new TokenBucket(terms.apply(name), now));
  }

  /**
   * Removes the buckets that are full and were not used in the last ten seconds, and returns the
   * others.
   */
  public Map<K, TokenBucket> recentlyUsedBuckets() {
    long now = clock.nanoTime();
    buckets.values().removeIf(bucket -> bucket.isFull(now) && bucket.perSecond(now) == 0);
    return Map.copyOf(buckets);
  }
}
