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
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** One request, whose body is read only if a page asks for it. For one thread at a time. */
public final class Request {
  private static final int MAX_CHUNK_LINE_BYTES = 128;
  private static final int MAX_DISCARDED_BYTES = 8 << 20;
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
  private static final Pattern CHUNK_LENGTH = Pattern.compile("([0-9a-fA-F]{1,15})(;.*)?");

  private final RequestHead head;
  private final Connection connection;
  private final HttpInput input;
  private byte[] early = new byte[0];
  private boolean hasBegunBody;
  private boolean isRead;

  Request(RequestHead head, Connection connection, HttpInput input) {
    this.head = head;
    this.connection = connection;
    this.input = input;
    isRead = coding().isEmpty() && length().equals("0");
  }

  public RequestHead head() {
    return head;
  }

  /** The other end of the connection, which may be a proxy. */
  public InetAddress peer() {
    return connection.remoteAddress().getAddress();
  }

  /** The same with its port, which tells a connection from others. */
  public InetSocketAddress remoteAddress() {
    return connection.remoteAddress();
  }

  /** The name in the client's certificate; anonymous if it has shown none. */
  public KafkaPrincipal principal() throws IOException {
    return connection instanceof TlsConnection tls ? tls.principal() : KafkaPrincipal.ANONYMOUS;
  }

  /** This end of the connection. */
  public InetAddress localAddress() {
    return connection.localAddress().getAddress();
  }

  /**
   * Reads the body, once. It is empty if the request has none.
   *
   * @throws BadBodyException as soon as the body is known to exceed the limit, or is malformed
   */
  public byte[] body(int maxBytes) throws IOException {
    if (early.length > 0) {
      var _ = within(early.length, maxBytes, maxBytes);
      return early;
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    copyBody(maxBytes, body);
    return body.toByteArray();
  }

  /** Reads the body now if it is known to be this short, so that {@link #body} need not wait. */
  public void readShortBody(int maxBytes) throws IOException {
    if (coding().isEmpty()
        && LENGTH.matcher(length()).matches()
        && Long.parseLong(length()) <= maxBytes) {
      early = body(maxBytes);
    }
  }

  /** Like {@link #body}, for a target that sees the bytes as they arrive. */
  public void copyBody(int maxBytes, OutputStream target) throws IOException {
    if (isRead) {
      return;
    }
    boolean isChunked =
        coding().filter("chunked"::equalsIgnoreCase).isPresent()
            && head.header("content-length").isEmpty();
    if (!isChunked && (coding().isPresent() || !LENGTH.matcher(length()).matches())) {
      throw malformed();
    }
    int bytes = isChunked ? 0 : within(Long.parseLong(length()), maxBytes, maxBytes);
    hasBegunBody = true;
    if (waitsForConsent()) {
      connection.write(ISO_8859_1.encode("HTTP/1.1 100 Continue\r\n\r\n"));
    }
    if (isChunked) {
      copyChunks(maxBytes, target);
    } else {
      input.copy(bytes, target);
    }
    isRead = true;
  }

  /** Takes no trailers. */
  private void copyChunks(int maxBytes, OutputStream target) throws IOException {
    int leftBytes = maxBytes;
    int bytes;
    do {
      Matcher length = CHUNK_LENGTH.matcher(input.line(MAX_CHUNK_LINE_BYTES).orElse(""));
      if (!length.matches()) {
        throw malformed();
      }
      bytes = within(Long.parseLong(length.group(1), 16), leftBytes, maxBytes);
      leftBytes -= bytes;
      input.copy(bytes, target);
      if (!input.line(2).equals(Optional.of(""))) {
        throw malformed();
      }
    } while (bytes > 0);
  }

  private static int within(long bytes, int leftBytes, int maxBytes) {
    if (bytes > leftBytes) {
      throw new BadBodyException("The body may have at most %s bytes.".formatted(maxBytes), true);
    }
    return (int) bytes;
  }

  private static BadBodyException malformed() {
    return new BadBodyException("The body needs one Content-Length, or well-formed chunks.", false);
  }

  /** Whether the connection can take another request after this one. */
  boolean allowsNext() {
    return isRead
        && head.isModern()
        && !head.hasStrayLines()
        && !head.mentions("connection", "close");
  }

  /** A connection that closes with unread bytes is reset, and the client may lose the response. */
  void discardBody() throws IOException {
    if (!hasBegunBody && !waitsForConsent()) {
      copyBody(MAX_DISCARDED_BYTES, OutputStream.nullOutputStream());
    }
  }

  private boolean waitsForConsent() {
    return head.isModern() && head.mentions("expect", "100-continue");
  }

  private Optional<String> coding() {
    return head.header("transfer-encoding");
  }

  private String length() {
    return head.header("content-length").orElse("0");
  }
}
