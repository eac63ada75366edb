package io.barnabas.net.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The first line of an HTTP request, and its headers.
 *
 * @param method such as GET; empty if this is not an HTTP request
 * @param path as it was sent, with its escapes and without the query
 * @param query as it was sent; empty if there is none
 * @param isHttp11 whether the client speaks HTTP 1.1, and so takes responses in chunks
 * @param headers by their names in lower case; commas join the values of a repeated header
 * @param hasStrayLines whether some lines were not headers. A proxy may have read them otherwise,
 *     so it is not certain where the next request begins
 */
public record RequestHead(
    String method,
    String path,
    String query,
    boolean isHttp11,
    Map<String, String> headers,
    boolean hasStrayLines) {
  static final int MAX_BYTES = 16 * 1024;
  private static final int MAX_LINES = 200;
  private static final Pattern NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
  private static final RequestHead MALFORMED = new RequestHead("", "", "", false, Map.of(), true);

  /**
   * Matches host names that cannot be registered in public DNS: names without a dot, IP addresses,
   * and reserved domains such as .internal.
   */
  private static final Pattern NOT_PUBLIC =
      Pattern.compile("[^.]*|[0-9.]+|\\[.*]|.*\\.(localhost|localdomain|internal)");

  /**
   * Reads and parses the request line and the headers. Returns a head that is marked as malformed
   * if they are too long or not HTTP.
   */
  static RequestHead read(HttpInput input) throws IOException {
    List<String> lines = new ArrayList<>();
    int leftBytes = MAX_BYTES;
    while (lines.size() < MAX_LINES) {
      Optional<String> line = input.readLine(leftBytes);
      if (line.isEmpty()) {
        break;
      }
      if (line.get().isEmpty() && !lines.isEmpty()) {
        return parse(lines);
      }
      lines.add(line.get());
      leftBytes -= line.get().length() + 1;
    }
    return MALFORMED;
  }

  private static RequestHead parse(List<String> lines) {
    List<String> parts = List.of(lines.getFirst().split(" ", -1));
    if (parts.size() != 3 || !parts.get(1).startsWith("/") || !parts.get(2).startsWith("HTTP/1.")) {
      return MALFORMED;
    }
    Map<String, String> headers = new HashMap<>();
    boolean hasStrayLines = false;
    for (String line : lines.subList(1, lines.size())) {
      int colon = line.indexOf(':');
      if (colon > 0 && NAME.matcher(line).region(0, colon).matches() && line.indexOf('\r') < 0) {
        headers.merge(
            line.substring(0, colon).toLowerCase(Locale.ROOT),
            line.substring(colon + 1).strip(),
            (first, second) -> first + ", " + second);
      } else {
        hasStrayLines = true;
      }
    }
    String[] target = parts.get(1).split("\\?", 2);
    return new RequestHead(
        parts.get(0),
        target[0],
        target.length == 2 ? target[1] : "",
        !parts.get(2).equals("HTTP/1.0"),
        Map.copyOf(headers),
        hasStrayLines);
  }

  /**
   * Returns the value of the header with this lower-case name, or empty if the request lacks it.
   */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /**
   * Returns whether the named header's value contains the given lower-case text, ignoring the
   * value's case.
   */
  public boolean headerContains(String name, String text) {
    return header(name).filter(value -> value.toLowerCase(Locale.ROOT).contains(text)).isPresent();
  }

  /** The Host header in lower case, without its port and final dot; empty if it is missing. */
  public String hostName() {
    return header("host")
        .orElse("")
        .replaceFirst("\\.?(:[0-9]{0,5})?$", "")
        .toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether the Host header has a name that could be registered in public DNS. A DNS
   * rebinding attack needs such a name.
   */
  public boolean hasPublicHostName() {
    return !NOT_PUBLIC.matcher(hostName()).matches();
  }

  boolean isWellFormed() {
    return !method.isEmpty();
  }

  /** Returns whether the request's method is GET or HEAD. */
  public boolean isGetOrHead() {
    return method.equals("GET") || isHeadOnly();
  }

  /** Returns whether this is a HEAD request, whose response has no body. */
  boolean isHeadOnly() {
    return method.equals("HEAD");
  }

  /** Returns the method and path. The headers are left out, because they may contain passwords. */
  @Override
  public String toString() {
    return method + " " + path;
  }
}
