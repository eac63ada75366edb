package io.barnabas.settings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The name of this machine. It is looked up once, and only if a listener is advertised without a
 * host: settings are read again at each dynamic change, which must not wait for DNS.
 */
final class HostName {
  /** The canonical host name of this machine, or empty if it does not resolve. */
  static final Optional<String> CANONICAL = lookUp();

  private HostName() {}

  private static Optional<String> lookUp() {
    try {
      return Optional.of(InetAddress.getLocalHost().getCanonicalHostName());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
