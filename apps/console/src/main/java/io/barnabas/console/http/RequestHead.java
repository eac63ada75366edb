package io.barnabas.console.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.barnabas.world.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The first line of an HTTP request, and its Host header. Other headers are read and ignored.
 *
 * @param method such as GET; empty if this is not an HTTP request
 * @param path without the query
 * @param isModern whether the client speaks HTTP 1.1, and so takes responses in chunks
 * @param host empty if the header is missing
 */
record RequestHead(String method, String path, boolean isModern, String host) {
  private static final String HOST = "Host:";
  private static final int MAX_BYTES = 16 * 1024;
  private static final RequestHead MALFORMED = new RequestHead("", "", false, "");

  /** Reads to the end of the head. Empty if the client goes away before that. */
  static Optional<RequestHead> read(Connection connection) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
    int end = 0;
    while (!endsWithEmptyLine(bytes, end)) {
      if (end < bytes.position()) {
        end++;
      } else if (!bytes.hasRemaining()) {
        return Optional.of(MALFORMED);
      } else if (connection.read(bytes) < 0) {
        return Optional.empty();
      }
    }
    return Optional.of(parse(new String(bytes.array(), 0, end, ISO_8859_1)));
  }

  private static boolean endsWithEmptyLine(ByteBuffer bytes, int end) {
    return end >= 2
        && bytes.get(end - 1) == '\n'
        && (bytes.get(end - 2) == '\n'
            || (end >= 4 && bytes.get(end - 2) == '\r' && bytes.get(end - 3) == '\n'));
  }

  private static RequestHead parse(String head) {
    List<String> parts = List.of(head.lines().findFirst().orElse("").split(" ", -1));
    if (parts.size() != 3 || !parts.get(1).startsWith("/") || !parts.get(2).startsWith("HTTP/1.")) {
      return MALFORMED;
    }
    String path = parts.get(1).split("\\?", 2)[0];
    String host =
        head.lines()
            .filter(line -> line.regionMatches(true, 0, HOST, 0, HOST.length()))
            .map(line -> line.substring(HOST.length()).strip())
            .findFirst()
            .orElse("");
    return new RequestHead(parts.get(0), path, !parts.get(2).equals("HTTP/1.0"), host);
  }

  boolean isWellFormed() {
    return !method.isEmpty();
  }

  /** Whether the client wants to read a page or its head. */
  boolean isReading() {
    return method.equals("GET") || isHeadOnly();
  }

  /** Whether the client wants the head of the response without its body. */
  boolean isHeadOnly() {
    return method.equals("HEAD");
  }
}
