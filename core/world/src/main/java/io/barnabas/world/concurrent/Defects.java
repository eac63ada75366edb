package io.barnabas.world.concurrent;

/**
 * The rule for unexpected exceptions: which of them cost only the request or task that threw them.
 *
 * <p>A node survives a {@code RuntimeException}, a {@code LinkageError}, as from a native library
 * that does not load, and a {@code StackOverflowError}, as from deeply nested input. A client may
 * be able to provoke these, and must not be able to stop the node that way. Every other {@code
 * Error} must escape from its thread, which halts the process.
 */
public final class Defects {
  private Defects() {}

  /**
   * Rethrows an error that the node must not survive, and otherwise returns. Call this first in a
   * block that catches {@code Error}.
   */
  public static void rethrowIfFatal(Throwable failure) {
    if (failure instanceof Error error
        && !(error instanceof LinkageError || error instanceof StackOverflowError)) {
      throw error;
    }
  }
}
