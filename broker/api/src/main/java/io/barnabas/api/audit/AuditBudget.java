package io.barnabas.api.audit;

import io.barnabas.net.Client;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the number of audit lines or records per minute. After the limit is reached, each
 * principal can still use a tenth of it, so that one principal cannot hide the changes of another.
 * Thread-safe.
 */
public final class AuditBudget {
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int RESERVE_DIVISOR = 10;

  /**
   * The hard limit per minute, including the reserves of all principals, as a multiple of the
   * normal limit.
   */
  private static final int RESERVE_FACTOR = 3;

  private static final int MAX_PRINCIPAL_LENGTH = 100;

  private final Clock clock;
  private final int maxPerMinute;
  private final ReentrantLock lock = new ReentrantLock();

  // The counters below are guarded by lock.
  private final Map<String, Integer> takenByPrincipal = new HashMap<>();
  private long beganNanos;
  private int taken;
  private long omitted;

  public AuditBudget(Clock clock, int maxPerMinute) {
    this.clock = clock;
    this.maxPerMinute = maxPerMinute;
    beganNanos = clock.nanoTime();
  }

  /**
   * Counts one audit line or record of a client against the limit.
   *
   * @return the number of entries omitted since the last accepted one, or empty if this entry must
   *     be omitted too
   */
  public OptionalLong tryAcquire(Client client) {
    String principal = Printable.shortened(client.principal().toString(), MAX_PRINCIPAL_LENGTH);
    lock.lock();
    try {
      long now = clock.nanoTime();
      if (now - beganNanos >= PERIOD_NANOS) {
        beganNanos = now;
        taken = 0;
        takenByPrincipal.clear();
      }
      if (taken >= maxPerMinute && !hasReserve(principal)) {
        omitted++;
        return OptionalLong.empty();
      }
      taken++;
      takenByPrincipal.merge(principal, 1, Integer::sum);
      long before = omitted;
      omitted = 0;
      return OptionalLong.of(before);
    } finally {
      lock.unlock();
    }
  }

  private boolean hasReserve(String principal) {
    return taken < RESERVE_FACTOR * maxPerMinute
        && takenByPrincipal.getOrDefault(principal, 0) < maxPerMinute / RESERVE_DIVISOR;
  }
}
