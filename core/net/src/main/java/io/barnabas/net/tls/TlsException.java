package io.barnabas.net.tls;

import java.io.IOException;

/** The TLS handshake or a TLS packet failed. The message gives the reason in a few words. */
public final class TlsException extends IOException {
  private final boolean isPlaintext;

  public TlsException(String message) {
    super(message);
    isPlaintext = false;
  }

  public TlsException(String message, Throwable cause) {
    this(message, cause, false);
  }

  TlsException(String message, Throwable cause, boolean isPlaintext) {
    super(message, cause);
    this.isPlaintext = isPlaintext;
  }

  /** Whether the peer began with a Kafka request instead of a handshake. */
  public boolean isPlaintext() {
    return isPlaintext;
  }
}
