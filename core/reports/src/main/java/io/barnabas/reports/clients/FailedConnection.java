package io.barnabas.reports.clients;

import java.util.Optional;

/**
 * The connections from one host that the node closed for the same cause.
 *
 * @param clientId empty if no request could be read
 * @param message the node's log message about the last of these connections
 */
public record FailedConnection(
    String host,
    String listener,
    Optional<String> clientId,
    Cause cause,
    String message,
    long count,
    long firstMs,
    long lastMs) {

  public enum Cause {
    TLS_ON_PLAINTEXT_LISTENER,
    PLAINTEXT_ON_TLS_LISTENER,
    TLS_FAILED,
    /** The listener requires SASL, and the client did not begin it. */
    NOT_AUTHENTICATED,
    AUTHENTICATION_FAILED,
    CONNECTION_LIMIT,
    /**
     * The client sent another protocol, an unknown API or version, or a request that is too large.
     */
    INVALID_REQUEST,
    UNKNOWN
  }
}
