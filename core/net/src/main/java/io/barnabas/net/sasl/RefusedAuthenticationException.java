package io.barnabas.net.sasl;

import io.barnabas.world.Printable;
import org.apache.kafka.common.errors.AuthenticationException;

/** A client could not prove its identity. */
public final class RefusedAuthenticationException extends Exception {
  /** The most characters of one text from the client that a reason repeats. */
  private static final int MAX_QUOTED_LENGTH = 100;

  private final String reason;
  private final boolean isTemporary;

  /**
   * Creates the exception without a stack trace, because any client can cause it.
   *
   * @param message the text for the client; the same for an unknown user and for a wrong password
   * @param reason the text for the log, where the two cases differ
   */
  public RefusedAuthenticationException(String message, String reason) {
    this(message, reason, false);
  }

  private RefusedAuthenticationException(String message, String reason, boolean isTemporary) {
    super(message, null, false, false);
    this.reason = reason;
    this.isTemporary = isTemporary;
  }

  /** Creates the exception for a failure that the client's next attempt may not meet. */
  public static RefusedAuthenticationException temporary(String reason) {
    return new RefusedAuthenticationException("Authentication failed: try again", reason, true);
  }

  /** Creates the exception for a client that a principal builder plug-in has refused. */
  public static RefusedAuthenticationException ofPrincipalBuilder(AuthenticationException refusal) {
    String message = String.valueOf(refusal.getMessage());
    return new RefusedAuthenticationException(
        message, "the principal builder refuses it: " + quoted(message));
  }

  /**
   * Returns whether the client should try again. Its connection is then closed without a response,
   * because clients treat an error response as final.
   */
  public boolean isTemporary() {
    return isTemporary;
  }

  /**
   * Shortens and sanitises a text that the client has chosen, so that it can be quoted in a log
   * line.
   */
  static String quoted(String text) {
    return Printable.line(text, MAX_QUOTED_LENGTH);
  }

  /**
   * Returns why the authentication failed, in a few words. This is for the operator and must not be
   * sent to the client.
   */
  public String reason() {
    return reason;
  }
}
