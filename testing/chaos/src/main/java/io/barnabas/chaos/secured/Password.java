package io.barnabas.chaos.secured;

import java.util.UUID;

/** One user's password as clients get it, and whether nodes may have another one. Any thread. */
final class Password {
  private final User user;
  private String value = draw();
  private boolean changing;
  private long changes;

  /**
   * The state at the beginning of an authentication.
   *
   * @param changes how many had ended
   */
  record Mark(long changes) {}

  Password(User user) {
    this.user = user;
  }

  /** A new password. */
  static String draw() {
    return UUID.randomUUID().toString();
  }

  User user() {
    return user;
  }

  synchronized String value() {
    return value;
  }

  /** From now on a node may have another password than the clients. */
  synchronized void beginChange() {
    changing = true;
  }

  /** Clients get this password from now on. */
  synchronized void handOut(String next) {
    value = next;
  }

  /** Each node that can check a password has the same password as the clients again. */
  synchronized void endChange() {
    changing = false;
    changes++;
  }

  synchronized Mark mark() {
    return new Mark(changes);
  }

  /** Whether a change was under way at any time since the mark. */
  synchronized boolean wasChangingSince(Mark mark) {
    return changing || changes != mark.changes();
  }
}
