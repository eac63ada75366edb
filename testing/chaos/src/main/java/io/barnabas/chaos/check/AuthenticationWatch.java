package io.barnabas.chaos.check;

import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/** Judges the refusals that reach one client with valid credentials and ACLs. Any thread. */
public final class AuthenticationWatch {
  private final String user;
  private final Findings findings;
  private final LongSupplier nowMs;
  private long judged;

  /**
   * For a client that has not connected yet.
   *
   * @param nowMs the time since the run began
   */
  public AuthenticationWatch(String user, Findings findings, LongSupplier nowMs) {
    this.user = user;
    this.findings = findings;
    this.nowMs = nowMs;
  }

  /**
   * An authentication has ended, well or not. It can excuse only its own refusal.
   *
   * @param raced whether it was unfinished and overlapped a change of the user's password
   * @param refusals of authentications and TLS handshakes since the client began, with this one
   */
  public synchronized void ended(boolean raced, long refusals) {
    if (raced && judged < refusals) {
      findings.count(AnomalyKind.PASSWORD_RACE, 1);
      judged++;
    }
    for (; judged < refusals; judged++) {
      findings.add(
          AnomalyKind.CUT_OFF,
          "at %s ms a login or TLS handshake of %s was refused".formatted(nowMs.getAsLong(), user));
    }
  }

  /**
   * Judges an error that a client has passed to its caller. A refused password is left to {@link
   * #ended}, which knows the authentication.
   */
  public static void told(String client, Throwable error, Findings findings) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof SaslAuthenticationException) {
        return;
      }
      if (cause instanceof AuthenticationException || cause instanceof AuthorizationException) {
        findings.add(AnomalyKind.CUT_OFF, client + ": " + cause);
        return;
      }
    }
  }
}
