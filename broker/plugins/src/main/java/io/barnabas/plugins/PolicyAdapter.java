package io.barnabas.plugins;

import io.barnabas.api.plugins.Policies;
import io.barnabas.metadata.ErrorMessages;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Runs a policy. An ApiException is its verdict, and goes to the client as in Kafka. Any other
 * exception is its failure, which refuses the change too. Thread-safe.
 */
record PolicyAdapter<M>(Consumer<M> validate, PluginCalls calls) implements Policies.Policy<M> {
  @Override
  public CompletableFuture<ApiError> check(M change) {
    return calls
        .submit(calls.timeoutNanos(), () -> ask(change))
        .exceptionally(_ ->
            new ApiError(
                Errors.UNKNOWN_SERVER_ERROR,
                ("The plug-in of %s has failed, so nothing was changed."
                        + " See the active controller's log.")
                    .formatted(calls.name())));
  }

  private ApiError ask(M change) {
    try {
      validate.accept(change);
      return ApiError.NONE;
    } catch (ApiException e) {
      return new ApiError(Errors.forException(e), ErrorMessages.messageOf(e));
    }
  }
}
