package io.barnabas.chaos.check;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What handshakes prove about renewals. */
class CertificateWatchTest {
  private static final long PROCESS = 100;
  private static final long NEXT_PROCESS = 101;

  private final Findings findings = new Findings();
  private final CertificateWatch watch = new CertificateWatch("the listener", findings);

  @Test
  void oneProcessWithBothCertificatesProvesARenewal() {
    watch.renewed(2, 0);
    watch.shown(1, PROCESS, SECONDS.toNanos(60));
    assertThat(watch.isWaiting()).isTrue();
    watch.shown(2, PROCESS, SECONDS.toNanos(62));
    watch.shown(2, PROCESS, SECONDS.toNanos(64));
    assertThat(watch.isWaiting()).isFalse();
    assertThat(watch.withoutRestart()).isOne();
    assertThat(watch.isDecided()).isTrue();
    assertThat(findings.isClean()).isTrue();
  }

  @Test
  void aRestartProvesNothing() {
    watch.renewed(2, 0);
    watch.shown(1, PROCESS, SECONDS.toNanos(1));
    watch.shown(2, NEXT_PROCESS, SECONDS.toNanos(9));
    assertThat(watch.isWaiting()).isFalse();
    assertThat(watch.withoutRestart()).isZero();
    assertThat(watch.isDecided()).isFalse();
  }

  @Test
  void anOldCertificateAfterAMinuteIsForbidden() {
    watch.renewed(2, 0);
    watch.shown(1, PROCESS, SECONDS.toNanos(61));
    assertThat(findings.told(AnomalyKind.OLD_CERTIFICATE))
        .containsExactly("the listener shows certificate 1 a minute after it got 2");
    assertThat(findings.isClean()).isFalse();
    assertThat(watch.isWaiting()).isFalse();
    assertThat(watch.isDecided()).isTrue();
  }
}
