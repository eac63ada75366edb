package io.barnabas.world.tasks;

/**
 * The certificate that expires first among those that a listener depends on, as of the last check.
 *
 * @param subject the certificate's subject name; empty if it has none
 * @param expiresMs the expiry time, in milliseconds since 1970
 */
public record CertificateExpiry(String listener, String subject, long expiresMs, State state) {
  public enum State {
    VALID,
    /** The certificate should have been renewed by now. */
    EXPIRES_SOON,
    EXPIRED
  }
}
