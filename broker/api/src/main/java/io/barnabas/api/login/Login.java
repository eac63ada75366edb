package io.barnabas.api.login;

import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Credentials that one of the node's SASL listeners has accepted.
 *
 * @param user the principal's name
 * @param stored the SCRAM credential against which the password was checked; empty for other
 *     mechanisms
 * @param endNanos the time at which the listener would require re-authentication; empty if never
 */
public record Login(
    String user,
    Credentials credentials,
    String listener,
    String mechanism,
    Optional<StoredScramCredential> stored,
    OptionalLong endNanos) {}
