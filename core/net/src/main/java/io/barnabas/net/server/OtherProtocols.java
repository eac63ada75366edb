package io.barnabas.net.server;

import io.barnabas.net.MalformedRequestException;
import io.barnabas.net.tls.ProxyProtocol;
import io.barnabas.reports.clients.FailedConnection.Cause;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * Recognises clients of another protocol by their first four bytes. Read as the length of a
 * request, these bytes are a number that would not help the operator.
 */
final class OtherProtocols {
  /** The first four letters of HTTP's methods, and of the preface of HTTP/2. */
  private static final Set<String> METHODS =
      Set.of("GET ", "HEAD", "POST", "PUT ", "DELE", "CONN", "OPTI", "TRAC", "PATC", "PRI ");

  /** The first bytes of TLS: a handshake record and the major version, which all versions share. */
  private static final int TLS_HANDSHAKE = 0x1603;

  private OtherProtocols() {}

  /**
   * Returns an exception that explains the mistake if the client began with TLS, HTTP or the PROXY
   * protocol. Returns empty if no such protocol is recognised.
   *
   * @param first the client's first four bytes
   */
  static Optional<MalformedRequestException> recognise(int first) {
    if (first >>> Short.SIZE == TLS_HANDSHAKE) {
      return Optional.of(
          new MalformedRequestException(
              Cause.TLS_ON_PLAINTEXT_LISTENER,
              "it began with TLS, and this listener takes connections without it"));
    }
    if (ProxyProtocol.beginsWith(first)) {
      return Optional.of(new MalformedRequestException(ProxyProtocol.REASON));
    }
    byte[] text = ByteBuffer.allocate(Integer.BYTES).putInt(first).array();
    return METHODS.contains(new String(text, StandardCharsets.ISO_8859_1))
        ? Optional.of(
            new MalformedRequestException(
                "it sent an HTTP request, and this listener takes Kafka's protocol"))
        : Optional.empty();
  }
}
