package io.barnabas.api;

import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.world.Clock;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to calls when futures complete, and gives futures a time limit. */
public final class Futures {
  private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

  private Futures() {}

  /**
   * Returns a future with the outcome of the given one, or with a {@link TimeoutException} if the
   * timeout passes first. The underlying work is not cancelled.
   *
   * @param timeoutMs zero or less times out at once
   */
  public static <A> CompletableFuture<A> within(
      World world, int timeoutMs, CompletableFuture<A> slow) {
    if (slow.isDone()) {
      return slow;
    }
    return within(
        world.clock(),
        TimeUnit.MILLISECONDS.toNanos(timeoutMs),
        slow,
        () -> new TimeoutException("It took longer than %s ms".formatted(timeoutMs)));
  }

  /**
   * Returns a future with the outcome of the given one, or with the exception that {@code late}
   * supplies if the timeout passes first.
   */
  public static <A> CompletableFuture<A> within(
      Clock clock, long timeoutNanos, CompletableFuture<A> slow, Supplier<Exception> late) {
    CompletableFuture<A> limited = new CompletableFuture<>();
    Clock.Timer timer =
        clock.schedule(Math.max(0, timeoutNanos), () -> limited.completeExceptionally(late.get()));
    CompletableFuture<A> _ =
        slow.whenComplete((result, failure) -> {
          timer.cancel();
          if (failure == null) {
            limited.complete(result);
          } else {
            limited.completeExceptionally(failure);
          }
        });
    return limited;
  }

  /**
   * Returns a future with the outcome of the given one, whose dependent stages may check the
   * client's permissions. If such checks may wait, it completes on a new thread, and so keeps the
   * thread of a controller, a coordinator or a connection to another node free.
   */
  public static <A> CompletableFuture<A> forAccessChecks(
      Threads threads, Access access, CompletableFuture<A> future) {
    if (!access.mayWait()) {
      return future;
    }
    CompletableFuture<A> moved = new CompletableFuture<>();
    var _ =
        future.whenComplete((result, failure) ->
            threads.startVirtual(
                "barnabas-authorize",
                () -> {
                  if (failure == null) {
                    moved.complete(result);
                  } else {
                    moved.completeExceptionally(failure);
                  }
                }));
    return moved;
  }

  /** Responds to a call with the future's result, or with the error for its failure. */
  public static <A> void respond(
      Call call,
      CompletableFuture<A> future,
      Function<A, ApiMessage> response,
      Function<Errors, ApiMessage> refusal) {
    respondOrFail(call, future, response, failure -> refusal.apply(FutureFailures.error(failure)));
  }

  /**
   * Responds to a call with the future's result, or with an error code and a message. A policy
   * violation keeps its own message; other errors get Kafka's standard text.
   */
  public static <A> void respondWithReason(
      Call call,
      CompletableFuture<A> future,
      Function<A, ApiMessage> response,
      BiFunction<Errors, String, ApiMessage> refusal) {
    respondOrFail(
        call,
        future,
        response,
        failure -> {
          Errors error = FutureFailures.error(failure);
          return refusal.apply(
              error,
              FutureFailures.cause(failure) instanceof PolicyViolationException violation
                  ? ErrorMessages.messageOf(violation)
                  : error.message());
        });
  }

  private static <A> void respondOrFail(
      Call call,
      CompletableFuture<A> future,
      Function<A, ApiMessage> response,
      Function<Throwable, ApiMessage> refusal) {
    CompletableFuture<A> _ =
        future.whenComplete((result, failure) -> {
          try {
            call.respond(failure == null ? response.apply(result) : refusal.apply(failure));
          } catch (RuntimeException | Error e) {
            Defects.rethrowIfFatal(e);
            LOG.error("A defect: a response could not be built", e);
            call.close("The response could not be built");
          }
        });
  }

  /**
   * Sends the future's message as the response to a call. The future is not expected to fail; if it
   * does, the failure is logged and the connection is closed.
   */
  public static void respond(Call call, CompletableFuture<? extends ApiMessage> message) {
    var _ =
        message
            .thenAccept(call::respond)
            .exceptionally(failure -> {
              LOG.error("A defect: a response could not be built", failure);
              call.close("The response could not be built");
              return null;
            });
  }
}
