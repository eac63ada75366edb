package io.barnabas.console.access;

import io.barnabas.net.http.RequestHead;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/**
 * Where a request comes from.
 *
 * @param address of the connection; that of the proxy, if there is one
 * @param isProxied whether a proxy may have passed the request on for another machine
 * @param isEncrypted whether the request has crossed the network under TLS
 */
public record Peer(InetAddress address, boolean isProxied, boolean isEncrypted) {
  private static final Set<String> PROXY_HEADERS = Set.of("forwarded", "via", "x-real-ip");

  static Peer of(InetAddress address, InetAddress localAddress, RequestHead head, boolean hasTls) {
    boolean isLoopback = address.isLoopbackAddress();
    // By default nginx adds no header and replaces Host, but it speaks HTTP 1.0. The sidecar of a
    // service mesh passes connections on from a loopback address to the pod's own.
    boolean isProxied =
        head.headers().keySet().stream()
                .anyMatch(name -> PROXY_HEADERS.contains(name) || name.startsWith("x-forwarded-"))
            || !head.isHttp11()
            || (isLoopback
                && !(isLoopbackName(head.hostName()) && localAddress.isLoopbackAddress()));
    boolean isBehindTls =
        isLoopback && head.header("x-forwarded-proto").equals(Optional.of("https"));
    return new Peer(address, isProxied, hasTls || isBehindTls);
  }

  /** Whether a host name, or an address as in a URL, always means the same machine. */
  static boolean isLoopbackName(String name) {
    return name.equals("localhost")
        || name.endsWith(".localhost")
        || parseIpLiteral(name).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Parses the text as an IP address without a DNS lookup. Returns empty if it is a host name. */
  static Optional<InetAddress> parseIpLiteral(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Whether the request was made on the node's own machine. */
  boolean isLocal() {
    return address.isLoopbackAddress() && !isProxied;
  }

  /** The address in digits, without the zone of an IPv6 address. */
  String host() {
    return address.getHostAddress().replaceFirst("%.*", "");
  }
}
