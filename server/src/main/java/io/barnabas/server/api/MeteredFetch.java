package io.barnabas.server.api;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.server.quotas.Quota;
import io.barnabas.server.quotas.QuotaKind;
import io.barnabas.server.quotas.Quotas;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Slows consumers down to their quotas, consumer_byte_rate. A fetch returns at most a second's
 * worth of records, and the consumer's next request waits. Followers have no quota here.
 */
final class MeteredFetch extends Handler<FetchRequestData> {
  private final Quotas quotas;
  private final ApiHandler<FetchRequestData> handler;

  /** The handler carries the requests out. */
  MeteredFetch(Quotas quotas, ApiHandler<FetchRequestData> handler) {
    super(ApiKeys.FETCH, handler.oldestVersion(), handler.newestVersion());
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
    request.setMaxBytes((int) Math.min(request.maxBytes(), Math.ceil(quota.perSecond())));
    handler.handle(
        request,
        new AnsweringCall(
            call,
            answer -> {
              if (answer instanceof FetchResponseData response) {
                long pauseNanos = quota.pause(quota.take((double) bytes(response)));
                if (pauseNanos > 0) {
                  call.holdFor(pauseNanos);
                  response.setThrottleTimeMs((int) TimeUnit.NANOSECONDS.toMillis(pauseNanos));
                }
              }
              call.answer(answer);
            }));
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
