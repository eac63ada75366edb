package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PauseDetectorTest {
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final long SESSION_NANOS = 3_000 * MILLISECOND_NANOS;

  /** The clock's origin is arbitrary. */
  private static final long NOW = -7 * SESSION_NANOS;

  private final PauseDetector standstill = new PauseDetector();

  @Test
  void aPauseThatEndsJustAfterASessionIsDetected() {
    long due = NOW + SESSION_NANOS;
    long by = standstill.planNextCheckNanos(NOW, due);
    assertThat(by - NOW).isLessThan(SESSION_NANOS / 2);
    assertThat(standstill.measurePauseNanos(due + MILLISECOND_NANOS))
        .isGreaterThan(SESSION_NANOS / 2);
  }

  @Test
  void aPunctualOrEarlyCheckIsNoPause() {
    long by = standstill.planNextCheckNanos(NOW, NOW + SESSION_NANOS);
    assertThat(standstill.measurePauseNanos(NOW + 1)).isZero();
    assertThat(standstill.measurePauseNanos(by + 50 * MILLISECOND_NANOS)).isZero();
    long due = NOW + MILLISECOND_NANOS;
    assertThat(standstill.planNextCheckNanos(NOW, due)).isEqualTo(due);
    assertThat(standstill.measurePauseNanos(due)).isZero();
    assertThat(standstill.measurePauseNanos(due + 200 * MILLISECOND_NANOS)).isPositive();
  }
}
