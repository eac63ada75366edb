package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which long timers reach the clock's timer queue. */
class RealLongTimersTest {
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  private record Queued(long delayNanos, Runnable action) {}

  private final List<Queued> queue = new ArrayList<>();
  private final RealLongTimers timers = new RealLongTimers(this::enqueue, /* processors= */ 2);

  private Clock.Timer enqueue(long delayNanos, Runnable action) {
    Queued queued = new Queued(delayNanos, action);
    queue.add(queued);
    return () -> queue.remove(queued);
  }

  private void transfer() {
    assertThat(queue.getLast().delayNanos).isLessThan(RealLongTimers.MIN_DELAY_NANOS);
    queue.removeLast().action.run();
  }

  @Test
  void timersThatAreCancelledSoonNeverReachTheQueue() {
    for (int i = 0; i < 1_000; i++) {
      timers.schedule(HOUR_NANOS, () -> {}).cancel();
    }
    assertThat(queue).hasSize(1);

    transfer();

    assertThat(queue).isEmpty();
  }

  @Test
  void aTimerThatStaysSetIsQueuedWithItsRemainingTimeAndCanStillBeCancelled() {
    Runnable action = () -> {};
    Clock.Timer first = timers.schedule(HOUR_NANOS, action);
    transfer();
    var _ = timers.schedule(Long.MAX_VALUE, () -> {});
    transfer();
    assertThat(queue).hasSize(2);
    assertThat(queue.getFirst().action).isSameAs(action);
    assertThat(queue.getFirst().delayNanos).isBetween(HOUR_NANOS / 2, HOUR_NANOS);

    first.cancel();

    assertThat(queue).singleElement().matches(left -> left.delayNanos > HOUR_NANOS);
  }
}
