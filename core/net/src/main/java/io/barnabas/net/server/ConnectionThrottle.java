package io.barnabas.net.server;

import io.barnabas.net.ConnectionRateLimits;
import io.barnabas.world.Monitor;
import io.barnabas.world.TokenBucket;
import io.barnabas.world.TokenBuckets;
import io.barnabas.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Slows down clients that open connections faster than {@link ConnectionRateLimits} allow. A
 * listener at its limit stops accepting, so further connections wait in the operating system's
 * backlog. A connection from a host that exceeds its own rate is served after a delay. Thread-safe.
 */
final class ConnectionThrottle {
  /**
   * The parameters of the token buckets for new connections. As in Kafka, the rate is enforced as
   * an average over ten seconds.
   */
  private static final TokenBucket.Terms TERMS =
      new TokenBucket.Terms(TimeUnit.SECONDS.toNanos(10), TimeUnit.MINUTES.toNanos(1));

  /** The longest time for which a listener pauses between two new connections, as in Kafka. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The longest delay for a connection whose host exceeds its connection rate; beyond that it is
   * rejected. Some clients time out after ten seconds.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int MAX_HOSTS = 10_000;
  private static final String ALL = "";

  private final World world;
  private final Monitor monitor;
  private final Optional<String> ofNodes;
  private final Set<String> ofControllers;
  private final TokenBuckets<String> listeners;
  private final TokenBuckets<String> hosts;

  // Under the monitor.
  private final Map<String, Integer> countOfListener = new HashMap<>();
  private final Map<Origin, Integer> countOfHost = new HashMap<>();
  private ConnectionRateLimits limits = ConnectionRateLimits.NONE;
  private boolean closed;

  /**
   * The key by which open connections are counted. A host's connections to controller listeners are
   * counted separately from its other connections.
   */
  private record Origin(String host, boolean atController) {}

  /**
   * Creates a throttle that has no limits until they are set.
   *
   * @param ofNodes the listener that only other nodes use, if there is one
   * @param ofControllers the listeners that accept the quorum's connections. Only their own rates
   *     apply there, so that a broker's clients cannot keep voters out
   */
  ConnectionThrottle(World world, Optional<String> ofNodes, Set<String> ofControllers) {
    this.ofControllers = ofControllers;
    this.world = world;
    this.ofNodes = ofNodes;
    monitor = world.threads().newMonitor();
    listeners = new TokenBuckets<>(world.clock(), Integer.MAX_VALUE, _ -> TERMS, name -> name);
    hosts = new TokenBuckets<>(world.clock(), MAX_HOSTS, _ -> TERMS, _ -> ALL);
  }

  void setLimits(ConnectionRateLimits newLimits) {
    monitor.update(() -> limits = newLimits);
  }

  /** Wakes all threads that wait to accept a connection, and lets none wait again. */
  void close() {
    monitor.update(() -> closed = true);
  }

  /**
   * Waits until a listener may serve the connection that it has accepted. Adds the wait to the
   * counter {@code listener-blocked-nanos[listener]}.
   */
  void awaitTurn(String listener) {
    monitor.lock();
    try {
      long pauseNanos = Math.min(MAX_PAUSE_NANOS, chargeListenerRate(listener));
      long until = world.clock().nanoTime() + pauseNanos;
      boolean pausing = pauseNanos > 0;
      if (pausing) {
        listeners.bucketOf(listener).recordThrottle(world.clock().nanoTime(), pauseNanos);
      }
      while (!closed && (pausing || isFull(listener))) {
        long beganNanos = world.clock().nanoTime();
        if (pausing) {
          pausing = monitor.awaitUntil(until);
        } else {
          monitor.await();
        }
        long blockedNanos = world.clock().nanoTime() - beganNanos;
        world.counters().count("listener-blocked-nanos", listener).add(blockedNanos);
      }
    } finally {
      monitor.unlock();
    }
  }

  private long chargeListenerRate(String listener) {
    long now = world.clock().nanoTime();
    long owed =
        listeners.bucketOf(listener).take(now, 1, limits.limitsOfListener(listener).perSecond());
    return ofNodes.filter(listener::equals).isPresent() || ofControllers.contains(listener)
        ? owed
        : Math.max(owed, listeners.bucketOf(ALL).take(now, 1, limits.perSecond()));
  }

  private boolean isFull(String listener) {
    return countOfListener.getOrDefault(listener, 0)
        >= limits.limitsOfListener(listener).maxConnections();
  }

  /**
   * Counts a new connection until {@link #unregisterConnection}, and decides by its host's limits
   * whether it is served at once, delayed or rejected.
   *
   * @param host the client's numeric IP address
   */
  Entry registerConnection(String listener, String host) {
    monitor.lock();
    try {
      Origin origin = new Origin(host, ofControllers.contains(listener));
      int before = countOfHost.getOrDefault(origin, 0);
      countOfListener.merge(listener, 1, Integer::sum);
      countOfHost.put(origin, before + 1);
      if (before >= limits.ofHosts().maxConnections(host)) {
        return Entry.TOO_MANY;
      }
      return origin.atController() ? Entry.AT_ONCE : chargeHostRate(host);
    } finally {
      monitor.unlock();
    }
  }

  private Entry chargeHostRate(String host) {
    int perSecond = limits.ofHosts().perSecond(host);
    if (perSecond == Integer.MAX_VALUE) {
      return Entry.AT_ONCE;
    }
    long now = world.clock().nanoTime();
    TokenBucket bucket = hosts.bucketOf(host);
    long waitNanos = bucket.take(now, 1, perSecond);
    if (waitNanos > MAX_WAIT_NANOS) {
      bucket.take(now, -1, perSecond);
      bucket.recordThrottle(now, MAX_PAUSE_NANOS);
      return Entry.TOO_FAST;
    }
    if (waitNanos > 0) {
      bucket.recordThrottle(now, waitNanos);
    }
    return new Entry(waitNanos, Optional.empty());
  }

  void unregisterConnection(String listener, String host) {
    monitor.lock();
    try {
      countOfListener.merge(listener, -1, Integer::sum);
      countOfHost.computeIfPresent(
          new Origin(host, ofControllers.contains(listener)),
          (_, count) -> count == 1 ? null : count - 1);
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns the token buckets that limit the rate of new connections, by listener name. The bucket
   * for all listeners together has the empty name.
   */
  Map<String, TokenBucket> bucketsByListener() {
    return listeners.recentlyUsedBuckets();
  }

  /**
   * Returns the token buckets that limit the rate of new connections, by IP address, for the hosts
   * that have such a limit.
   */
  Map<String, TokenBucket> bucketsByHost() {
    return hosts.recentlyUsedBuckets();
  }

  /**
   * The decision about a new connection.
   *
   * @param waitNanos the time until it is served or closed
   * @param refusal why it is closed; empty if it is served
   */
  record Entry(long waitNanos, Optional<String> refusal) {
    static final Entry AT_ONCE = new Entry(0, Optional.empty());
    static final Entry TOO_MANY =
        new Entry(
            0, Optional.of("its host has as many connections as max.connections.per.ip allows"));

    /**
     * Rejects a connection whose host opens connections far too fast. As in Kafka, it is closed
     * only after a pause, so that the client cannot retry at once.
     */
    static final Entry TOO_FAST =
        new Entry(
            MAX_PAUSE_NANOS,
            Optional.of("its host opens far more connections than its connection_creation_rate"));
  }
}
