package io.barnabas.api.pipeline;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.quotas.Quota;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.world.Clock;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Enforces the request_percentage quota on the time that a client's requests take. A request is
 * executed at once, but if the client is over its quota, its next request is delayed.
 *
 * <p>Also pauses clients to which the active controller has returned a throttle time, because only
 * this node has their connections.
 */
public final class QuotaInterceptor<Q extends ApiMessage> extends Handler<Q> {
  private static final int NO_REPLICA = -1;
  private static final double NANOS_TO_PERCENT = 100.0 / TimeUnit.SECONDS.toNanos(1);

  /** The APIs whose throttle times come from the active controller. */
  private static final Set<ApiKeys> OF_CONTROLLER =
      EnumSet.of(ApiKeys.CREATE_TOPICS, ApiKeys.CREATE_PARTITIONS, ApiKeys.DELETE_TOPICS);

  /**
   * The longest pause for a throttle time from the controller. Kafka's clients time out after 30 s.
   */
  private static final int MAX_PAUSE_MS = 10_000;

  private final Clock clock;
  private final Quotas quotas;
  private final ApiHandler<Q> handler;

  public QuotaInterceptor(Clock clock, Quotas quotas, ApiHandler<Q> handler) {
    super(handler);
    this.clock = clock;
    this.quotas = quotas;
    this.handler = handler;
  }

  @Override
  public void handle(Q request, Call call) {
    Call pausing = OF_CONTROLLER.contains(api()) ? throttleAsResponseSays(call) : call;
    Optional<Quota> quota =
        claimsToBeFromNode(request) && call.access().hasClusterActionUnlogged()
            ? Optional.empty()
            : quotas.find(QuotaKind.REQUEST, call);
    if (quota.isEmpty()) {
      handler.handle(request, pausing);
      return;
    }
    long pauseNanos = quota.get().pause(quota.get().owedNanos());
    long workNanos =
        handleAndMeasureNanos(
            request, pauseNanos > 0 ? throttleCall(pausing, pauseNanos) : pausing);
    charge(quota.get(), workNanos);
  }

  static void charge(Quota requestQuota, long workNanos) {
    long _ = requestQuota.take(workNanos * NANOS_TO_PERCENT);
  }

  /**
   * Runs the handler, and returns the time that it took, excluding the time that it spent waiting.
   */
  private long handleAndMeasureNanos(Q request, Call call) {
    long begin = clock.nanoTime();
    AtomicLong waitedNanos = new AtomicLong();
    handler.handle(request, InterceptedCall.observingWaits(call, waitedNanos::addAndGet));
    return clock.nanoTime() - begin - waitedNanos.get();
  }

  /**
   * Returns whether a request claims to come from another node. Such requests are exempt from
   * client quotas if the sender may be a node.
   */
  private static boolean claimsToBeFromNode(ApiMessage request) {
    return switch (request) {
      case FetchRequestData fetch -> FetchRequest.isValidBrokerId(FetchRequest.replicaId(fetch));
      case ListOffsetsRequestData offsets -> offsets.replicaId() != NO_REPLICA;
      case OffsetForLeaderEpochRequestData epochs -> epochs.replicaId() >= 0;
      case AddPartitionsToTxnRequestData partitions -> !partitions.transactions().isEmpty();
      case WriteTxnMarkersRequestData _ -> true;
      case InitializeShareGroupStateRequestData _,
          ReadShareGroupStateRequestData _,
          WriteShareGroupStateRequestData _,
          DeleteShareGroupStateRequestData _,
          ReadShareGroupStateSummaryRequestData _ ->
          true;
      default -> false;
    };
  }

  private Call throttleCall(Call call, long pauseNanos) {
    call.pauseReadingFor(pauseNanos);
    quotas.throttledForRequestTime().add(pauseNanos);
    int pauseMs = (int) TimeUnit.NANOSECONDS.toMillis(pauseNanos);
    return new InterceptedCall(
        call,
        response -> {
          ThrottleTime.of(response).ifPresent(field -> field.raise(response, pauseMs));
          call.respond(response);
        });
  }

  private Call throttleAsResponseSays(Call call) {
    return new InterceptedCall(
        call,
        response -> {
          int pauseMs = ThrottleTime.of(response).map(field -> field.get(response)).orElse(0);
          if (pauseMs > 0) {
            call.pauseReadingFor(TimeUnit.MILLISECONDS.toNanos(Math.min(pauseMs, MAX_PAUSE_MS)));
          }
          call.respond(response);
        });
  }
}
