package io.barnabas.queues.state;

import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;

/** A call of {@link ShareStateClient} through all its attempts. The client's lock guards it. */
final class StateCall {
  final SharePartitionKey key;
  final ApiMessage request;
  final long beganNanos;

  /**
   * The future of the response's part for this call's partition. It is completed outside the
   * client's lock.
   */
  final CompletableFuture<Message> result = new CompletableFuture<>();

  /** The broker for which the call is queued or to which it was sent; empty between attempts. */
  private OptionalInt broker = OptionalInt.empty();

  private long nextAttemptNanos;

  /** Why the last attempt failed. */
  private String problem = "It has not responded.";

  StateCall(SharePartitionKey key, ApiMessage request, long beganNanos) {
    this.key = key;
    this.request = request;
    this.beganNanos = beganNanos;
  }

  void routeTo(OptionalInt target) {
    broker = target;
  }

  boolean isRoutedTo(OptionalInt target) {
    return broker.equals(target);
  }

  void pause(String reason, long untilNanos) {
    broker = OptionalInt.empty();
    problem = reason;
    nextAttemptNanos = untilNanos;
  }

  /**
   * Returns whether the call must be sent again, because its retry delay has passed or its
   * coordinator has changed.
   */
  boolean isDue(OptionalInt coordinator, long nowNanos) {
    return broker.isEmpty() ? nowNanos - nextAttemptNanos >= 0 : !isRoutedTo(coordinator);
  }

  String problem() {
    return problem;
  }

  ApiKeys api() {
    return ApiKeys.forId(request.apiKey());
  }

  /** The number of ranges in the request. */
  int ranges() {
    return request instanceof WriteShareGroupStateRequestData write
        ? write.topics().getFirst().partitions().getFirst().stateBatches().size()
        : 0;
  }
}
