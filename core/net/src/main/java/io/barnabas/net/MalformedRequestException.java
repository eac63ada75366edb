package io.barnabas.net;

/**
 * The client's bytes are not a valid request, or one that is too long for the heap. The message is
 * one sentence for the log.
 */
public final class MalformedRequestException extends Exception {
  private final String reason;

  public MalformedRequestException(String reason) {
    super(reason, null, false, false);
    this.reason = reason;
  }

  public String reason() {
    return reason;
  }
}
