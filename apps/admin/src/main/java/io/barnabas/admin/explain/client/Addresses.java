package io.barnabas.admin.explain.client;

import java.net.InetAddress;
import java.util.Optional;

/** Reads addresses without asking a name server. */
final class Addresses {
  private Addresses() {}

  /** Empty unless the text is an IP address in its usual form. */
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

  /** Whether two of {@code host:port} differ for sure. A name may stand for any IP address. */
  static boolean differ(String one, String other) {
    Optional<InetAddress> first = parse(host(one));
    Optional<InetAddress> second = parse(host(other));
    return !one.endsWith(other.substring(other.lastIndexOf(':')))
        || (first.isPresent() && second.isPresent() && !first.equals(second));
  }
}
