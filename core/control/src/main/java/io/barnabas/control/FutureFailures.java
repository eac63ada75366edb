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

  /**
   * Returns the Kafka error code with which to report a future's failure to a client or another
   * node. A failure that has no error code is a bug, and is logged.
   */
  public static Errors error(Throwable failure) {
    Throwable cause = cause(failure);
    Errors error = Errors.forException(cause);
    if (error == Errors.UNKNOWN_SERVER_ERROR) {
      LOG.error("A request failed", cause);
    }
    return error;
  }

  /**
   * Returns the error message with which to report a future's failure to a client. For an
   * unexpected exception this is a generic text; the exception's own message appears only in the
   * log.
   */
  public static @Nullable String message(Throwable failure) {
    Throwable cause = cause(failure);
    return cause instanceof ApiException refusal
        ? ErrorMessages.messageOf(refusal)
        : Errors.forException(cause).message();
  }

  /**
   * Returns the original exception of a failed future, without the CompletionException that
   * dependent stages wrap it in.
   */
  public static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
