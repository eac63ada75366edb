package io.barnabas.queues.state;

import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * The outcome of a {@link ShareStateCommand}.
 *
 * @param state present after a successful read
 */
public record ShareStateResult(ApiError error, Optional<StoredState> state) {
  /**
   * The error for a share partition that is not initialized. Kafka has no code for this, so it is
   * INVALID_REQUEST with a distinctive message.
   */
  public static final ApiError NOT_INITIALIZED =
      new ApiError(Errors.INVALID_REQUEST, "The share partition is not initialized.");

  static final ShareStateResult DONE = new ShareStateResult(ApiError.NONE, Optional.empty());

  /** Returns a failed result with the error code and message of the exception. */
  public static ShareStateResult refused(Throwable reason) {
    return new ShareStateResult(
        new ApiError(Errors.forException(reason), reason.getMessage()), Optional.empty());
  }
}
