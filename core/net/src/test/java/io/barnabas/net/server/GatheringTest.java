package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GatheringTest {
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final int BURSTS = 8_000;

  private final Gathering gathering = new Gathering();
  private long nowNanos = -7;

  /**
   * The share of full windows that gather, if one takes so long with gathering, and 10 ms without.
   */
  private double shareThatGathers(long gatheredMs) {
    int gathered = 0;
    for (int i = 0; i < BURSTS; i++) {
      boolean isDue = gathering.shouldPauseAfterBurst(Gathering.WINDOW, 100_000, nowNanos);
      nowNanos += (isDue ? gatheredMs : 10) * MILLISECOND_NANOS;
      gathered += isDue ? 1 : 0;
    }
    return gathered / (double) BURSTS;
  }

  @Test
  void requestsGatherOnlyWhileThatDoesNotLowerTheRate() {
    assertThat(shareThatGathers(8)).isBetween(0.85, 0.95);
    assertThat(shareThatGathers(13)).isBetween(0.05, 0.2);
    assertThat(shareThatGathers(8)).isBetween(0.8, 0.95);
  }

  @Test
  void gatheringEndsSomeBurstsAfterTheWindowWasFull() {
    assertThat(gathering.shouldPauseAfterBurst(4, 1, nowNanos)).isFalse();
    assertThat(gathering.shouldPauseAfterBurst(Gathering.WINDOW, 1, nowNanos)).isTrue();
    assertThat(gathering.shouldPauseAfterBurst(1, 1, nowNanos)).isFalse();
    for (int i = 0; i < 14; i++) {
      assertThat(gathering.shouldPauseAfterBurst(2, 1, nowNanos)).isTrue();
    }
    assertThat(gathering.shouldPauseAfterBurst(2, 1, nowNanos)).isFalse();
  }

  @Test
  void oneSlowRoundAmongQuickOnesCausesNoPause() {
    gathering.pauseNanosAfter(MILLISECOND_NANOS);
    assertThat(gathering.shouldPauseAfterBurst(Gathering.WINDOW, 1, nowNanos)).isTrue();
    assertThat(gathering.pauseNanosAfter(20 * MILLISECOND_NANOS)).isZero();
    assertThat(gathering.pauseNanosAfter(MILLISECOND_NANOS)).isZero();
    assertThat(gathering.shouldPauseAfterBurst(2, 1, nowNanos)).isFalse();
  }
}
