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
  /** The node that serves the console; empty if {@code dev} does. */
  OptionalInt nodeId();

  /** Empty while it is unknown. */
  Optional<String> id();

  /** Empty if the cluster has no authentication. */
  Optional<SaslLogins> authenticator();

  /**
   * The way for one request's clients.
   *
   * @param login empty only if there is no authenticator
   */
  Route route(Optional<Login> login, Peer peer);
}
