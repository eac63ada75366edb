package io.barnabas.replica;

/** A handle with which a listener can be removed again. */
@FunctionalInterface
public interface Registration {
  /**
   * Removes the listener, and does nothing if it was removed before. A notification that has
   * already begun may still reach the listener.
   */
  void cancel();
}
