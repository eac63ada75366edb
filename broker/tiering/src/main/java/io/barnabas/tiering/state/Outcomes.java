package io.barnabas.tiering.state;

import io.barnabas.control.FutureFailures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Lets threads that work with the object store treat a node's failure like the store's. */
public final class Outcomes {
  private Outcomes() {}

  /** Waits for a future that completes in bounded time. */
  public static <T> T await(CompletableFuture<T> future) throws IOException {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw new IOException(FutureFailures.cause(e).getMessage(), e.getCause());
    }
  }
}
