package io.barnabas.control;

import io.barnabas.metadata.ErrorMessages;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Unwraps the exceptions of failed futures. */
public final class FutureFailures {
  private static final Logger LOG = LoggerFactory.getLogger(FutureFailures.class);

  private FutureFailures() {}

  /** The error for a client or another node. A failure without one is a defect, and logged. */
  public static Errors error(Throwable failure) {
    Throwable cause = cause(failure);
    Errors error = Errors.forException(cause);
    if (error == Errors.UNKNOWN_SERVER_ERROR) {
      LOG.error("A request failed", cause);
    }
    return error;
  }

  /** The sentence that goes with {@link #error}. A defect's own message stays in the log. */
  public static @Nullable String message(Throwable failure) {
    Throwable cause = cause(failure);
    return cause instanceof ApiException refusal
        ? ErrorMessages.messageOf(refusal)
        : Errors.forException(cause).message();
  }

  /** The original exception, without the wrapping that later stages add. */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
