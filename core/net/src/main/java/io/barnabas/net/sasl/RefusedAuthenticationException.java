package io.barnabas.net.sasl;

import io.barnabas.world.Printable;

/** A client could not prove its identity. */
public final class RefusedAuthenticationException extends Exception {
  /** The most characters of one text from the client that a reason repeats. */
  private static final int MAX_QUOTED_LENGTH = 100;

  private final String reason;

  /**
   * Without a stack trace, because any client can cause it.
   *
   * @param message for the client; the same for an unknown user and for a wrong password
   * @param reason for the log, where the two cases differ
   */
  public RefusedAuthenticationException(String message, String reason) {
    super(message, null, false, false);
    this.reason = reason;
  }

  /** The beginning of a text that the client has chosen, for a reason. */
  static String quoted(String text) {
    return Printable.line(text, MAX_QUOTED_LENGTH);
  }

  /** The cause in a few words, for the operator only. */
  public String reason() {
    return reason;
  }
}
