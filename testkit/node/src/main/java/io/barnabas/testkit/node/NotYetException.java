package io.barnabas.testkit.node;

/** A condition does not hold yet. The message says what is missing. */
final class NotYetException extends RuntimeException {
  NotYetException(String obstacle) {
    super(obstacle, null, false, false);
  }
}
