package io.barnabas.admin.explain.client;

import java.net.InetAddress;
import java.util.Optional;

/** Parses and compares network addresses without DNS lookups. */
final class Addresses {
  private Addresses() {}

  /**
   * Parses a literal IPv4 or IPv6 address. Returns empty for any other text, such as a host name.
   */
  static Optional<InetAddress> parse(String text) {
    if (!text.contains(":") && !text.matches("[0-9]+(\\.[0-9]+){3}")) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static boolean isLoopback(String host) {
    return host.equals("localhost")
        || parse(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** The part of {@code host:port} before the port. */
  static String host(String address) {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /**
   * Returns whether two {@code host:port} addresses certainly differ, in their ports or in their
   * literal IP addresses. A host name could resolve to any address.
   */
  static boolean differ(String one, String other) {
    Optional<InetAddress> first = parse(host(one));
    Optional<InetAddress> second = parse(host(other));
    return !one.endsWith(other.substring(other.lastIndexOf(':')))
        || (first.isPresent() && second.isPresent() && !first.equals(second));
  }
}
