package io.barnabas.console.http;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * Checks the Host header. By DNS rebinding, a web page can make a browser send requests to a
 * loopback address, but only under the page's own public name. So a listener on such an address
 * refuses public names. Other listeners cannot know all their names, and take any.
 *
 * @param bound the listener's address
 * @param configured its host in the settings
 */
record Hosts(InetSocketAddress bound, String configured) {
  private static final Pattern PORT = Pattern.compile("\\.?(:[0-9]*)?$");

  /** Names without a dot, addresses, and domains that cannot be registered. */
  private static final Pattern NOT_PUBLIC =
      Pattern.compile(
          "[^.]*|[0-9.]+|\\[.*]|.*\\.(localhost|localdomain|internal)", Pattern.CASE_INSENSITIVE);

  /** Whether to serve a request with this header; empty if it has none. */
  boolean allows(String header) {
    InetAddress address = bound.getAddress();
    if (address == null || !address.isLoopbackAddress()) {
      return true;
    }
    String name = PORT.matcher(header).replaceFirst("");
    return name.equalsIgnoreCase(configured) || NOT_PUBLIC.matcher(name).matches();
  }
}
