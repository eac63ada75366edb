package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Rounds of a tenth of a second, and a shortest election timeout of 300 ms. */
class ElectionBackoffTest {
  private static final long MILLISECOND_NANOS = 1_000_000;

  private final ElectionBackoff backoff = new ElectionBackoff(300);
  private long nowNanos = -77 * MILLISECOND_NANOS;
  private long term = 5;
  private boolean led = true;

  private int round(long lateMs, long voteMs) {
    nowNanos += (100 + lateMs) * MILLISECOND_NANOS;
    return backoff.updateTimeoutFactor(
        term, led, lateMs * MILLISECOND_NANOS, voteMs * MILLISECOND_NANOS, nowNanos);
  }

  /** The factor after some seconds in which each round begins this late. */
  private int after(int seconds, long lateMs) {
    for (int i = 1; i < 10 * seconds; i++) {
      round(lateMs, 0);
    }
    return round(lateMs, 0);
  }

  @Test
  void aFreezeWithAnElectionMeanwhileChangesNothing() {
    after(1, 0);
    round(10_000, 0);
    term++;
    assertThat(after(1, 0)).isEqualTo(1);
  }

  @Test
  void repeatedElectionsDoubleTheFactorAndCalmHalvesIt() {
    after(1, 0);
    for (int expected : new int[] {1, 2, 4, 8, 16, 16}) {
      term++;
      assertThat(after(2, 0)).isEqualTo(expected);
    }
    assertThat(after(20, 0)).isEqualTo(8);
    assertThat(after(45, 0)).isEqualTo(1);
  }

  @Test
  void eachVoteThatTakesHalfTheTimeoutToStoreDoublesTheFactor() {
    assertThat(round(0, 100)).isEqualTo(1);
    for (int expected : new int[] {2, 4, 8, 8}) {
      assertThat(round(0, 1_000)).isEqualTo(expected);
    }
  }

  @Test
  void aLeaderGetsMoreTimeWhileThisMachineIsOverloaded() {
    assertThat(after(5, 1)).isEqualTo(1);
    assertThat(after(5, 6)).isEqualTo(8);
    assertThat(after(60, 6)).isEqualTo(8);
    assertThat(after(3, 0)).isEqualTo(1);
  }

  @Test
  void aBusyMachineDoesNotDelayTheFirstElection() {
    led = false;
    assertThat(after(60, 6)).isEqualTo(1);
  }
}
