package io.barnabas.api.login;

import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;
import io.barnabas.world.TokenBuckets;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;

/**
 * Rate-limits failed sign-ins to slow down password guessing. Each user name or token has a limit
 * per client address, and the address has a higher limit for all names together. An attempt that
 * the limit refuses is not counted, so one user cannot exhaust the limit of a shared proxy address.
 * Thread-safe.
 */
public final class SignInLimit {
  private static final int MAX_BUCKETS = 1_000;

  private final Clock clock;
  private final Limit ofAddress;
  private final Limit ofUser;

  public SignInLimit(Clock clock) {
    this.clock = clock;
    ofAddress = new Limit(50, 1);
    ofUser = new Limit(10, 3);
  }

  /**
   * Counts a sign-in attempt before it is checked, so that parallel attempts cannot exceed the
   * limit.
   *
   * @throws SignInException if the limit is reached
   */
  public void chargeAttempt(InetAddress peer, Credentials credentials) {
    if (ofAddress.tryTake(peer.getHostAddress())) {
      if (ofUser.tryTake(key(peer, credentials))) {
        return;
      }
      ofAddress.giveBack(peer.getHostAddress());
    }
    throw new SignInException("Too many sign-ins have failed. Wait a few seconds.", true);
  }

  /**
   * Returns the cost of a sign-in attempt that has not failed, so that only failures count against
   * the limit.
   */
  public void refund(InetAddress peer, Credentials credentials) {
    ofAddress.giveBack(peer.getHostAddress());
    ofUser.giveBack(key(peer, credentials));
  }

  /**
   * Returns the rate-limit key: the address and a hash of the user name or token, because names may
   * be long and tokens are secret.
   */
  private static String key(InetAddress peer, Credentials credentials) {
    String name =
        switch (credentials) {
          case Credentials.UserPassword given -> given.user();
          case Credentials.Token given -> given.token().value();
        };
    return peer.getHostAddress() + " " + name.hashCode();
  }

  /**
   * Token buckets that allow a burst of failed sign-ins for each key, and then one failure every
   * few seconds.
   */
  private final class Limit {
    private final TokenBuckets<String> buckets;
    private final double perSecond;

    Limit(int atOnce, int everySeconds) {
      long burstNanos = TimeUnit.SECONDS.toNanos((long) atOnce * everySeconds);
      TokenBucket.Terms terms = new TokenBucket.Terms(burstNanos, burstNanos);
      buckets = new TokenBuckets<>(clock, MAX_BUCKETS, _ -> terms, _ -> "");
      perSecond = 1.0 / everySeconds;
    }

    boolean tryTake(String key) {
      boolean isWithin = buckets.bucketOf(key).take(clock.nanoTime(), 1, perSecond) == 0;
      if (!isWithin) {
        giveBack(key);
      }
      return isWithin;
    }

    void giveBack(String key) {
      var _ = buckets.bucketOf(key).take(clock.nanoTime(), -1, perSecond);
    }
  }
}
