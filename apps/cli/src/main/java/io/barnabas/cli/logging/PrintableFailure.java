package io.barnabas.cli.logging;

import io.barnabas.world.Printable;
import java.util.IdentityHashMap;

/** A copy of an exception for the log: the same stack traces, with each message on one line. */
final class PrintableFailure extends Exception {
  /** The escaped {@code toString} of the original exception, which includes its class name. */
  private final String heading;

  private PrintableFailure(String heading) {
    this.heading = heading;
  }

  /** Copies an exception with its causes and its suppressed exceptions. */
  static Throwable of(Throwable original, int maxMessageLength) {
    return copy(original, maxMessageLength, new IdentityHashMap<>());
  }

  private static Throwable copy(
      Throwable original, int maxLength, IdentityHashMap<Throwable, Throwable> copies) {
    Throwable known = copies.get(original);
    if (known != null) {
      // Causes can form a cycle.
      return known;
    }
    Throwable copy = new PrintableFailure(Printable.line(original.toString(), maxLength));
    copies.put(original, copy);
    copy.setStackTrace(original.getStackTrace());
    if (original.getCause() != null) {
      copy.initCause(copy(original.getCause(), maxLength, copies));
    }
    for (Throwable suppressed : original.getSuppressed()) {
      copy.addSuppressed(copy(suppressed, maxLength, copies));
    }
    return copy;
  }

  @Override
  @SuppressWarnings("OverrideThrowableToString") // Stack traces must show the original's class.
  public String toString() {
    return heading;
  }
}
