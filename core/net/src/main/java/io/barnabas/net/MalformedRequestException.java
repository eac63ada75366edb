package io.barnabas.net;

import io.barnabas.reports.clients.FailedConnection.Cause;

/**
 * Thrown if a client's bytes are not a valid request, or if the request is too large for the heap.
 * The message is one sentence for the log.
 */
public final class MalformedRequestException extends Exception {
  private final String reason;
  private final Cause kind;

  public MalformedRequestException(String reason) {
    this(Cause.INVALID_REQUEST, reason);
  }

  public MalformedRequestException(Cause kind, String reason) {
    super(reason, null, false, false);
    this.reason = reason;
    this.kind = kind;
  }

  public Cause kind() {
    return kind;
  }

  public String reason() {
    return reason;
  }
}
