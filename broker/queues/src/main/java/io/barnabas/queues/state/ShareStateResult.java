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
  /** Kafka has no error code for this case, so the message tells it from other invalid requests. */
  public static final ApiError NOT_INITIALIZED =
      new ApiError(Errors.INVALID_REQUEST, "The share partition is not initialized.");

  static final ShareStateResult DONE = new ShareStateResult(ApiError.NONE, Optional.empty());

  /** A failure. */
  public static ShareStateResult refused(Throwable reason) {
    return new ShareStateResult(
        new ApiError(Errors.forException(reason), reason.getMessage()), Optional.empty());
  }
}
