package io.barnabas.console.access;

import io.barnabas.api.login.Login;
import io.barnabas.api.login.SaslLogins;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The cluster that a console shows, as the process that serves the console knows it. Thread-safe. A
 * method throws an ApiException if the console cannot be used.
 */
public interface Cluster {
  /**
   * Returns the ID of the node that serves the console, or empty if {@code barnabas dev} serves it.
   */
  OptionalInt nodeId();

  /** Returns the cluster ID, or empty if it is not known yet. */
  Optional<String> id();

  /** Returns the checker of users' credentials, or empty if the cluster has no authentication. */
  Optional<SaslLogins> authenticator();

  /**
   * Returns the broker address and the settings for the Kafka clients of one request.
   *
   * @param login the signed-in user; empty only if the cluster has no authentication
   */
  Route route(Optional<Login> login, Peer peer);
}
