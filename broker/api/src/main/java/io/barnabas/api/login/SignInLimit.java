package io.barnabas.api.login;

import io.barnabas.world.Clock;
import io.barnabas.world.TokenBucket;
import io.barnabas.world.TokenBuckets;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;

/**
 * Slows down guesses. Each user name and each token has a limit at each address. The address has a
 * wider one, against guesses at many names. A refused attempt costs nothing, so one user cannot use
 * up the limit of a proxy's address. Thread-safe.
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

  /** Counts an attempt in advance, so that parallel ones cannot pass the limit. */
  public void pay(InetAddress peer, Credentials credentials) {
    if (ofAddress.tryTake(peer.getHostAddress())) {
      if (ofUser.tryTake(key(peer, credentials))) {
        return;
      }
      ofAddress.giveBack(peer.getHostAddress());
    }
    throw new SignInException("Too many sign-ins have failed. Wait a few seconds.", true);
  }

  /** Takes back an attempt that has not failed. */
  public void refund(InetAddress peer, Credentials credentials) {
    ofAddress.giveBack(peer.getHostAddress());
    ofUser.giveBack(key(peer, credentials));
  }

  /** A hash, because names may be long and tokens are secret. */
  private static String key(InetAddress peer, Credentials credentials) {
    String name =
        switch (credentials) {
          case Credentials.UserPassword given -> given.user();
          case Credentials.Token given -> given.token().value();
        };
    return peer.getHostAddress() + " " + name.hashCode();
  }

  /** So many failures at once, and then one in so many seconds. */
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
