package io.barnabas.console.access;

import io.barnabas.console.endpoint.Endpoint.Kind;
import java.util.Set;

/**
 * The operator's settings for access to the web console.
 *
 * @param hostNames the accepted host names in lower case; IP addresses and localhost need not be
 *     among them
 * @param anonymousKinds what other machines may do if the cluster has no authentication
 * @param hasTls whether the HTTP listener has TLS
 * @param allowsPlaintextSignIn whether other machines may send credentials without TLS
 */
public record AccessPolicy(
    Set<String> hostNames,
    Set<Kind> anonymousKinds,
    boolean hasTls,
    boolean allowsPlaintextSignIn) {
  /** Serves only browsers on the same machine. */
  public static final AccessPolicy LOOPBACK = new AccessPolicy(Set.of(), Set.of(), false, false);

  public AccessPolicy {
    hostNames = Set.copyOf(hostNames);
    anonymousKinds = Set.copyOf(anonymousKinds);
  }
}
