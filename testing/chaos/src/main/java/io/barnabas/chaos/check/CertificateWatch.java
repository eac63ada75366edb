package io.barnabas.chaos.check;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Judges the certificates that one listener shows after renewals. One thread. */
public final class CertificateWatch {
  /** A node promises to take up a changed file within this time. */
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String listener;
  private final Findings findings;
  private OptionalLong awaited = OptionalLong.empty();
  private long renewedNanos;
  private OptionalLong lastProcess = OptionalLong.empty();
  private int withoutRestart;
  private boolean failed;

  /**
   * For a listener that has shown nothing yet.
   *
   * @param listener in words
   */
  public CertificateWatch(String listener, Findings findings) {
    this.listener = listener;
    this.findings = findings;
  }

  /** The node's file has a certificate with this serial number now. */
  public void renewed(long serial, long nowNanos) {
    awaited = OptionalLong.of(serial);
    renewedNanos = nowNanos;
  }

  /**
   * A handshake has shown a certificate.
   *
   * @param process the id of the process that responded
   * @param askedNanos when the handshake began
   */
  public void shown(long serial, long process, long askedNanos) {
    if (awaited.equals(OptionalLong.of(serial))) {
      awaited = OptionalLong.empty();
      // The last handshake showed an earlier certificate.
      withoutRestart += lastProcess.equals(OptionalLong.of(process)) ? 1 : 0;
    } else if (awaited.isPresent() && askedNanos - renewedNanos > LIMIT_NANOS) {
      findings.add(
          AnomalyKind.OLD_CERTIFICATE,
          "%s shows certificate %s a minute after it got %s"
              .formatted(listener, serial, awaited.getAsLong()));
      awaited = OptionalLong.empty();
      failed = true;
    }
    lastProcess = OptionalLong.of(process);
  }

  /** Whether the last renewal has no outcome yet. */
  public boolean isWaiting() {
    return awaited.isPresent();
  }

  /** Whether it is known if a running node takes up a new certificate. */
  public boolean isDecided() {
    return failed || withoutRestart > 0;
  }

  /** How often one process showed an earlier certificate and then the new one. */
  public int withoutRestart() {
    return withoutRestart;
  }
}
