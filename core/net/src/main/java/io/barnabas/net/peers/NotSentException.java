package io.barnabas.net.peers;

import java.io.IOException;

/**
 * Signals that a request failed before any byte of it was sent, so the peer cannot have executed
 * it.
 */
public final class NotSentException extends IOException {
  public NotSentException(String message) {
    super(message);
  }

  public NotSentException(Throwable cause) {
    super(cause.getMessage(), cause);
  }
}
