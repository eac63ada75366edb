package io.barnabas.net.server;

/**
 * Signals that a connection must be closed, usually because a handler has requested that. The
 * message gives the reason.
 */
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
