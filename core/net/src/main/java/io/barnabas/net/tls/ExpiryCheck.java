package io.barnabas.net.tls;

import io.barnabas.world.World;
import io.barnabas.world.tasks.CertificateExpiry;
import io.barnabas.world.tasks.CertificateExpiry.State;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes when the certificates of one listener expire, and warns in the log once a day. For one
 * thread at a time.
 */
final class ExpiryCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiryCheck.class);
  private static final long MAX_NOTICE_MS = Duration.ofDays(14).toMillis();
  private static final long REPEAT_MS = Duration.ofDays(1).toMillis();

  /**
   * The expiry warning starts when the remaining time is below the certificate's lifetime divided
   * by this number, but at most 14 days before. Automatic renewals usually happen with a third
   * left, so a warning means that one has failed.
   */
  private static final int LIFETIMES_PER_NOTICE = 5;

  private static final Comparator<X509Certificate> BY_EXPIRY =
      Comparator.comparingLong(ExpiryCheck::expiresMs);

  private final World world;
  private Optional<CertificateExpiry> logged = Optional.empty();
  private long loggedMs;

  ExpiryCheck(World world) {
    this.world = world;
  }

  void run(TlsEngines inUse) {
    long nowMs = world.clock().wallTimeMillis();
    certificates(inUse).stream()
        .min(BY_EXPIRY)
        .map(first ->
            new CertificateExpiry(
                inUse.settings().listener(),
                first.getSubjectX500Principal().getName(),
                expiresMs(first),
                state(first, nowMs)))
        .ifPresent(expiry -> {
          world.tasks().recordCertificateExpiry(expiry);
          log(expiry, nowMs);
        });
  }

  private static State state(X509Certificate certificate, long nowMs) {
    long leftMs = expiresMs(certificate) - nowMs;
    long lifetimeMs =
        expiresMs(certificate) - certificate.getNotBefore().toInstant().toEpochMilli();
    if (leftMs < 0) {
      return State.EXPIRED;
    }
    return leftMs < Math.min(MAX_NOTICE_MS, lifetimeMs / LIFETIMES_PER_NOTICE)
        ? State.EXPIRES_SOON
        : State.VALID;
  }

  private static long expiresMs(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().toEpochMilli();
  }

  private void log(CertificateExpiry expiry, long nowMs) {
    boolean isRepetition = logged.equals(Optional.of(expiry)) && nowMs - loggedMs < REPEAT_MS;
    if (expiry.state() == State.VALID || isRepetition) {
      return;
    }
    logged = Optional.of(expiry);
    loggedMs = nowMs;
    LOG.warn(
        "The certificate '{}' of the listener {} {} at {}. TLS handshakes fail from then on."
            + " Replace it: the node reloads changed files without a restart.",
        expiry.subject(),
        expiry.listener(),
        expiry.state() == State.EXPIRED ? "expired" : "expires",
        Instant.ofEpochMilli(expiry.expiresMs()));
  }

  /**
   * Returns the certificates whose expiry matters: the chain of each private key, and the authority
   * that signed the chain if the trust store has it.
   */
  private static List<X509Certificate> certificates(TlsEngines inUse) {
    List<X509Certificate> all = new ArrayList<>();
    try {
      KeyStore keys = inUse.keyStore();
      for (String alias : aliases(keys)) {
        if (keys.isKeyEntry(alias) && keys.getCertificate(alias) instanceof X509Certificate) {
          List.of(keys.getCertificateChain(alias)).forEach(it -> all.add((X509Certificate) it));
          issuer(all.getLast(), inUse.trustStore()).ifPresent(all::add);
        }
      }
    } catch (KeyStoreException e) {
      throw new IllegalStateException("the listener has loaded these stores", e);
    }
    return all;
  }

  /**
   * Returns the trusted certificate of the authority that signed the given certificate. If the
   * store has several, as during the authority's renewal, returns the one that expires last.
   */
  private static Optional<X509Certificate> issuer(X509Certificate signed, KeyStore trusted)
      throws KeyStoreException {
    List<X509Certificate> issuers = new ArrayList<>();
    if (!signed.getIssuerX500Principal().equals(signed.getSubjectX500Principal())) {
      for (String alias : aliases(trusted)) {
        if (trusted.getCertificate(alias) instanceof X509Certificate each
            && each.getSubjectX500Principal().equals(signed.getIssuerX500Principal())) {
          issuers.add(each);
        }
      }
    }
    return issuers.stream().max(BY_EXPIRY);
  }

  private static List<String> aliases(@Nullable KeyStore store) throws KeyStoreException {
    return store == null ? List.of() : Collections.list(store.aliases());
  }
}
