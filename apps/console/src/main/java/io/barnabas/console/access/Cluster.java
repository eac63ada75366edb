package io.barnabas.console.access;

import java.util.List;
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
  Optional<Authenticator> authenticator();

  /**
   * The way for one request's clients.
   *
   * @param login empty only if there is no authenticator
   */
  Route route(Optional<Login> login, Peer peer);

  /** Checks credentials as the cluster's listeners do. */
  interface Authenticator {
    /** One or both of "password" and "token". */
    List<String> methods();

    /** Empty if the credentials are wrong, which is logged. Computes for some milliseconds. */
    Optional<Login> authenticate(Credentials credentials, Peer peer);

    /** False if the credentials must be checked again. */
    boolean isCurrent(Login login);
  }
}
