package io.barnabas.quorum;

import java.io.IOException;

/** Only the leader of the quorum can do this, and this node does not lead. Nothing changed. */
public final class NotLeadingException extends IOException {
  public NotLeadingException(String message) {
    super(message);
  }
}
