package io.barnabas.replica;

/** An added listener, which can be removed. */
@FunctionalInterface
public interface Registration {
  /** Removes the listener. Safe to repeat. A call that has begun may still arrive. */
  void cancel();
}
