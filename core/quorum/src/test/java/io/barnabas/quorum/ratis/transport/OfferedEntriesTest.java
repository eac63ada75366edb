package io.barnabas.quorum.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.ManualClock;
import org.junit.jupiter.api.Test;

class OfferedEntriesTest {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final ManualClock clock = new ManualClock();
  private final OfferedEntries entries = new OfferedEntries(clock);

  private void offer(int times) {
    for (int i = 0; i < times; i++) {
      clock.advance(SECOND_NANOS);
      entries.recordEntriesReceived();
    }
  }

  @Test
  void entriesThatKeepComingAreRefusedUntilOneIsFlushed() {
    offer(12);
    assertThat(entries.unflushedArrivalNanos(0)).isEqualTo(11 * SECOND_NANOS);
    assertThat(entries.unflushedArrivalNanos(1)).isZero();
    assertThat(entries.unflushedArrivalNanos(1)).isZero();
  }

  /** The last request of a busy time may come twice. */
  @Test
  void aRequestFromBeforeAPauseDoesNotCount() {
    offer(1);
    clock.advance(3_600 * SECOND_NANOS);
    offer(2);
    assertThat(entries.unflushedArrivalNanos(0)).isEqualTo(SECOND_NANOS);
  }
}
