package io.barnabas.net.tls;

import java.io.IOException;

/** The TLS handshake or a TLS packet failed. The message gives the reason in a few words. */
public final class TlsException extends IOException {
  public TlsException(String message) {
    super(message);
  }

  public TlsException(String message, Throwable cause) {
    super(message, cause);
  }
}
