package io.barnabas.world;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A {@link TokenBucket} for each user that was active lately. Users may choose their names, so
 * their number is bounded: the users that come later share a bucket. Thread-safe.
 *
 * @param <K> the name of a user
 */
public final class TokenBuckets<K> {
  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Clock clock;
  private final int most;
  private final Function<K, TokenBucket.Terms> terms;
  private final UnaryOperator<K> shared;
  private final Map<K, TokenBucket> buckets = new ConcurrentHashMap<>();
  private final AtomicLong lastSweep;

  /**
   * Has no buckets yet.
   *
   * @param shared the name of the bucket that a user shares with others beyond the limit
   */
  public TokenBuckets(
      Clock clock, int most, Function<K, TokenBucket.Terms> terms, UnaryOperator<K> shared) {
    this.clock = clock;
    this.most = most;
    this.terms = terms;
    this.shared = shared;
    lastSweep = new AtomicLong(clock.nanoTime());
  }

  public TokenBucket of(K user) {
    TokenBucket known = buckets.get(user);
    if (known != null) {
      return known;
    }
    long now = clock.nanoTime();
    if (buckets.size() >= most) {
      long last = lastSweep.get();
      if (now - last > SWEEP_NANOS && lastSweep.compareAndSet(last, now)) {
        buckets.values().removeIf(bucket -> bucket.isFull(now));
      }
    }
    return buckets.computeIfAbsent(
        buckets.size() < most ? user : shared.apply(user),
        name -> new TokenBucket(terms.apply(name), now));
  }

  /** The buckets that were used lately. */
  public Map<K, TokenBucket> inUse() {
    long now = clock.nanoTime();
    buckets.values().removeIf(bucket -> bucket.isFull(now) && bucket.perSecond(now) == 0);
    return Map.copyOf(buckets);
  }
}
