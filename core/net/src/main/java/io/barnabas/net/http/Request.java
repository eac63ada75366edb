package io.barnabas.net.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.barnabas.net.tls.TlsConnection;
import io.barnabas.world.Connection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** One HTTP request. Its body is read only if the handler asks for it. Not thread-safe. */
public final class Request {
  private static final int MAX_CHUNK_LINE_BYTES = 128;
  private static final int MAX_DISCARDED_BYTES = 8 << 20;
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
  private static final Pattern CHUNK_LENGTH = Pattern.compile("([0-9a-fA-F]{1,15})(;.*)?");

  private final RequestHead head;
  private final Connection connection;
  private final HttpInput input;
  private byte[] prefetchedBody = new byte[0];
  private boolean hasBegunBody;
  private boolean isRead;

  Request(RequestHead head, Connection connection, HttpInput input) {
    this.head = head;
    this.connection = connection;
    this.input = input;
    isRead = transferEncoding().isEmpty() && contentLength().equals("0");
  }

  public RequestHead head() {
    return head;
  }

  /** Returns the IP address of the connection's other end, which may be a proxy. */
  public InetAddress peer() {
    return connection.remoteAddress().getAddress();
  }

  /**
   * Returns the IP address and port of the connection's other end. The port distinguishes
   * connections from the same host.
   */
  public InetSocketAddress remoteAddress() {
    return connection.remoteAddress();
  }

  /**
   * Returns the principal from the client's TLS certificate, or the anonymous principal if the
   * client presented none.
   */
  public KafkaPrincipal principal() throws IOException {
    return connection instanceof TlsConnection tls ? tls.principal() : KafkaPrincipal.ANONYMOUS;
  }

  /** Returns the TLS session if the client has presented a certificate. */
  public Optional<SSLSession> sessionWithCertificate() {
    return connection instanceof TlsConnection tls && !tls.certificates().isEmpty()
        ? Optional.of(tls.session())
        : Optional.empty();
  }

  /** Returns this server's IP address on the request's connection. */
  public InetAddress localAddress() {
    return connection.localAddress().getAddress();
  }

  /**
   * Reads and returns the request's body, which is empty if there is none. Call it only once.
   *
   * @throws BadBodyException as soon as the body is known to exceed the limit, or if it is
   *     malformed
   */
  public byte[] body(int maxBytes) throws IOException {
    if (prefetchedBody.length > 0) {
      var _ = checkBodySize(prefetchedBody.length, maxBytes, maxBytes);
      return prefetchedBody;
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    copyBody(maxBytes, body);
    return body.toByteArray();
  }

  /**
   * Reads the body in advance if its Content-Length is within the limit, so that a later call of
   * {@link #body} does not block.
   */
  public void readShortBody(int maxBytes) throws IOException {
    if (transferEncoding().isEmpty()
        && LENGTH.matcher(contentLength()).matches()
        && Long.parseLong(contentLength()) <= maxBytes) {
      prefetchedBody = body(maxBytes);
    }
  }

  /**
   * Streams the request's body to the target as it arrives. Does nothing if there is no body or it
   * was already read.
   *
   * @throws BadBodyException as soon as the body is known to exceed the limit, or if it is
   *     malformed
   */
  public void copyBody(int maxBytes, OutputStream target) throws IOException {
    if (isRead) {
      return;
    }
    boolean isChunked =
        transferEncoding().filter("chunked"::equalsIgnoreCase).isPresent()
            && head.header("content-length").isEmpty();
    if (!isChunked
        && (transferEncoding().isPresent() || !LENGTH.matcher(contentLength()).matches())) {
      throw malformed();
    }
    int bytes = isChunked ? 0 : checkBodySize(Long.parseLong(contentLength()), maxBytes, maxBytes);
    hasBegunBody = true;
    if (expects100Continue()) {
      connection.write(ISO_8859_1.encode("HTTP/1.1 100 Continue\r\n\r\n"));
    }
    if (isChunked) {
      copyChunks(maxBytes, target);
    } else {
      input.copy(bytes, target);
    }
    isRead = true;
  }

  /**
   * Copies a body in chunked transfer encoding to the target. A body with trailers is rejected as
   * malformed.
   */
  private void copyChunks(int maxBytes, OutputStream target) throws IOException {
    int leftBytes = maxBytes;
    int bytes;
    do {
      Matcher length = CHUNK_LENGTH.matcher(input.readLine(MAX_CHUNK_LINE_BYTES).orElse(""));
      if (!length.matches()) {
        throw malformed();
      }
      bytes = checkBodySize(Long.parseLong(length.group(1), 16), leftBytes, maxBytes);
      leftBytes -= bytes;
      input.copy(bytes, target);
      if (!input.readLine(2).equals(Optional.of(""))) {
        throw malformed();
      }
    } while (bytes > 0);
  }

  private static int checkBodySize(long bytes, int leftBytes, int maxBytes) {
    if (bytes > leftBytes) {
      throw new BadBodyException("The body may have at most %s bytes.".formatted(maxBytes), true);
    }
    return (int) bytes;
  }

  private static BadBodyException malformed() {
    return new BadBodyException("The body needs one Content-Length, or well-formed chunks.", false);
  }

  /** Whether the connection can take another request after this one. */
  boolean allowsKeepAlive() {
    return isRead
        && head.isHttp11()
        && !head.hasStrayLines()
        && !head.headerContains("connection", "close");
  }

  /**
   * Reads and discards an unread body before the connection is closed. Closing with unread bytes
   * would reset the connection, and the client could lose the response.
   */
  void discardBody() throws IOException {
    if (!hasBegunBody && !expects100Continue()) {
      copyBody(MAX_DISCARDED_BYTES, OutputStream.nullOutputStream());
    }
  }

  private boolean expects100Continue() {
    return head.isHttp11() && head.headerContains("expect", "100-continue");
  }

  private Optional<String> transferEncoding() {
    return head.header("transfer-encoding");
  }

  private String contentLength() {
    return head.header("content-length").orElse("0");
  }
}
