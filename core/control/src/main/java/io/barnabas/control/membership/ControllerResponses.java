package io.barnabas.control.membership;

import io.barnabas.world.Signal;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Waits for the active controller's responses to the requests of one thread. If a request gets no
 * response, it keeps the reason for a log message.
 */
final class ControllerResponses {
  private static final String SILENCE = "no active controller responds";

  private final Signal signal;
  private final long timeoutNanos;
  private String failure = SILENCE;

  ControllerResponses(Signal signal, long timeoutNanos) {
    this.signal = signal;
    this.timeoutNanos = timeoutNanos;
  }

  /**
   * Sends a request to the active controller, and blocks until the response arrives or the time
   * limit ends.
   *
   * @return empty if there is no response; {@link #failure} then has the reason
   */
  <A> Optional<A> await(
      Supplier<CompletableFuture<? extends ApiMessage>> request, Class<A> response) {
    signal.clearAbandoned();
    CompletableFuture<? extends ApiMessage> asked = request.get();
    Optional<A> told =
        signal.await(asked, timeoutNanos).filter(response::isInstance).map(response::cast);
    failure = asked.state() == Future.State.FAILED ? message(asked.exceptionNow()) : SILENCE;
    return told;
  }

  private static String message(Throwable cause) {
    return Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
  }

  /** Returns the reason why the last request got no response. */
  String failure() {
    return failure;
  }
}
