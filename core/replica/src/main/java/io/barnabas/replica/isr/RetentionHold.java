package io.barnabas.replica.isr;

import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Postpones a leader's retention for a follower that has fetched below the log start. That follower
 * truncates its log fully and starts there. If retention raised the start meanwhile, as it can with
 * short segments, the follower would truncate again and never catch up.
 *
 * <p>A hold ends when its follower is in the ISR, or after a time limit. Retention runs once before
 * the next hold can begin, so no follower can stop it for good. Thread-safe, without locks.
 */
public final class RetentionHold {
  private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Hold(int follower, long sinceNanos) {}

  private final Clock clock;
  private final AtomicReference<@Nullable Hold> current = new AtomicReference<>();

  public RetentionHold(Clock clock) {
    this.clock = clock;
  }

  /** Begins to postpone retention for a follower, unless retention is already postponed. */
  public void beginFor(int follower) {
    current.compareAndSet(null, new Hold(follower, clock.nanoTime()));
  }

  /**
   * Whether the current retention check must be skipped. It ends a hold that is no longer needed,
   * so call it exactly once for each check.
   */
  public boolean postponesCheck(Role role) {
    Hold hold = current.get();
    if (hold == null) {
      return false;
    }
    boolean isNeeded =
        role instanceof Role.Leader leader
            && leader.replicas().contains(hold.follower())
            && !leader.isr().contains(hold.follower())
            && clock.nanoTime() - hold.sinceNanos() < MAX_HOLD_NANOS;
    if (!isNeeded) {
      current.set(null);
    }
    return isNeeded;
  }
}
