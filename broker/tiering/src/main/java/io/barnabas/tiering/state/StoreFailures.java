package io.barnabas.tiering.state;

import io.barnabas.control.FutureFailures;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Lets threads that work with the object store treat a node's failure like the store's. */
public final class StoreFailures {
  private static final int MAX_REASON_LENGTH = 500;

  private StoreFailures() {}

  /**
   * Describes a failure in one printable line. It includes the exception's type where the message
   * alone says too little, such as a file system's, which may be only a path.
   */
  public static String reason(Throwable failure) {
    String message = failure.getMessage();
    return Printable.line(
        message == null || failure instanceof FileSystemException ? failure.toString() : message,
        MAX_REASON_LENGTH);
  }

  /** Waits for a future that completes in bounded time. */
  public static <T> T await(CompletableFuture<T> future) throws IOException {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw new IOException(FutureFailures.cause(e).getMessage(), e.getCause());
    }
  }
}
