package io.barnabas.records.fetch;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.quotas.Quota;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.net.Call;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Slows consumers down to their quotas, consumer_byte_rate. A fetch returns at most a second's
 * worth of records or one batch, and the consumer's next request waits. Until those records are
 * paid for, the connection's fetches return none. Followers have no quota here.
 */
public final class FetchQuotaHandler extends Handler<FetchRequestData> {
  private final Quotas quotas;
  private final FetchHandler handler;

  public FetchQuotaHandler(Quotas quotas, FetchHandler handler) {
    super(handler);
    this.quotas = quotas;
    this.handler = handler;
  }

  @Override
  public void handle(FetchRequestData request, Call call) {
    Optional<Quota> found =
        FetchRequest.isValidBrokerId(FetchRequest.replicaId(request))
            ? Optional.empty()
            : quotas.find(QuotaKind.FETCH, call);
    if (found.isEmpty()) {
      handler.handle(request, call);
      return;
    }
    Quota quota = found.get();
    long connection = call.client().connectionId();
    long waitNanos = quota.claimTurn(connection);
    if (waitNanos > 0) {
      handler.handleWithoutRecords(request, throttlingCall(call, quota, _ -> waitNanos));
    } else {
      request.setMaxBytes((int) Math.min(request.maxBytes(), Math.ceil(quota.perSecond())));
      handler.handle(
          request,
          throttlingCall(
              call, quota, response -> quota.takeInTurn(connection, (double) bytes(response))));
    }
  }

  private static Call throttlingCall(
      Call call, Quota quota, ToLongFunction<FetchResponseData> owedNanos) {
    return new InterceptedCall(
        call,
        message -> {
          if (message instanceof FetchResponseData response) {
            long pauseNanos = quota.pause(owedNanos.applyAsLong(response));
            if (pauseNanos > 0) {
              call.pauseReadingFor(pauseNanos);
              response.setThrottleTimeMs((int) TimeUnit.NANOSECONDS.toMillis(pauseNanos));
            }
          }
          call.respond(message);
        });
  }

  private static long bytes(FetchResponseData response) {
    long bytes = 0;
    for (FetchableTopicResponse topic : response.responses()) {
      for (PartitionData partition : topic.partitions()) {
        bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
      }
    }
    return bytes;
  }
}
