package io.barnabas.net.server;

/** A handler wants its connection closed. The message gives the reason. */
final class CloseException extends Exception {
  private final String reason;

  CloseException(String reason) {
    super(reason, null, false, false);
    this.reason = reason;
  }

  String reason() {
    return reason;
  }
}
