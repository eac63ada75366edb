package io.barnabas.api.login;

import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Credentials that one of the node's listeners has accepted.
 *
 * @param user the name of the principal
 * @param stored for SCRAM, what the password was checked against
 * @param endNanos when the listener would ask again; empty if never
 */
public record Login(
    String user,
    Credentials credentials,
    String listener,
    String mechanism,
    Optional<StoredScramCredential> stored,
    OptionalLong endNanos) {}
