package io.barnabas.net.peers;

import java.io.IOException;

/** No byte of the request was sent, so the peer has not seen it. */
public final class NotSentException extends IOException {
  public NotSentException(String message) {
    super(message);
  }

  public NotSentException(Throwable cause) {
    super(cause.getMessage(), cause);
  }
}
