package io.barnabas.testkit;

/** A cluster could not start, refused a command, or did not reach a state in time. */
public final class TestClusterException extends RuntimeException {
  TestClusterException(String message) {
    super(message);
  }

  TestClusterException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Wraps a failure of the test cluster. For an interruption it restores the thread's interrupt
   * flag, which a test framework sets when a test takes too long.
   */
  static TestClusterException of(Exception cause) {
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return new TestClusterException("The test cluster cannot go on: " + cause, cause);
  }
}
