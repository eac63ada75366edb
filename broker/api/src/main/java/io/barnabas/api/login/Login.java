package io.barnabas.api.login;

import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.net.BuiltPrincipal;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Credentials that one of the node's SASL listeners has accepted.
 *
 * @param user the principal's name
 * @param stored the SCRAM credential against which the password was checked; empty for other
 *     mechanisms
 * @param endNanos the time at which the listener would require re-authentication; empty if never
 * @param built present if a plug-in has built the principal
 * @param recheckNanos the time until which a plug-in's acceptance may be remembered; empty if the
 *     node has checked the credentials itself
 */
public record Login(
    String user,
    Credentials credentials,
    String listener,
    String mechanism,
    Optional<StoredScramCredential> stored,
    OptionalLong endNanos,
    Optional<BuiltPrincipal> built,
    OptionalLong recheckNanos) {
  /** Creates a login in which no plug-in took part. */
  public Login(
      String user,
      Credentials credentials,
      String listener,
      String mechanism,
      Optional<StoredScramCredential> stored,
      OptionalLong endNanos) {
    this(
        user,
        credentials,
        listener,
        mechanism,
        stored,
        endNanos,
        Optional.empty(),
        OptionalLong.empty());
  }

  public KafkaPrincipal principal() {
    return built
        .map(BuiltPrincipal::plain)
        .orElseGet(() -> new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user));
  }
}
