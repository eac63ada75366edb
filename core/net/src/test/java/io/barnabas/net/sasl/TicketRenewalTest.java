package io.barnabas.net.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TicketRenewalTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # factor, jitter, interval, lifetime, delay
          0.5,      0.25,   60000,    800000,   600000
          0.01,     0,      60000,    800000,   60000
          0.5,      0,      60000,    20000,    10000
          7,        0.05,   60000,    100000,   95000
          -1,       0,      -1,       100000,   1000
          0.8,      0.05,   60000,    -5000,    1000
          """)
  void aTicketIsRenewedBeforeItExpiresAndNeverInATightLoop(
      double factor, double jitter, long intervalMs, long lifetimeMs, long delayMs) {
    assertThat(new TicketRenewal(factor, jitter, intervalMs).delayMs(lifetimeMs, 1))
        .isEqualTo(delayMs);
  }

  @Test
  void aRejectedLoginIsRepeatedLessOftenThanAnUnansweredOne() {
    TicketRenewal renewal = new TicketRenewal(0.8, 0.05, Long.MAX_VALUE);

    assertThat(renewal.retryDelayMs(false)).isEqualTo(10_000);
    assertThat(renewal.retryDelayMs(true)).isEqualTo(60_000);
  }
}
