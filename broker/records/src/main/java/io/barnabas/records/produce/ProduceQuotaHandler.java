package io.barnabas.records.produce;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.quotas.Quota;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;

/**
 * Enforces the producer_byte_rate quota. A request is processed at once, and the connection's next
 * request is delayed.
 */
public final class ProduceQuotaHandler extends Handler<ProduceRequestData> {
  private final Quotas quotas;
  private final ApiHandler<ProduceRequestData> handler;

  public ProduceQuotaHandler(Quotas quotas, ApiHandler<ProduceRequestData> handler) {
    super(handler);
    this.quotas = quotas;
    this.handler = handler;
  }

  @Override
  public void handle(ProduceRequestData request, Call call) {
    Optional<Quota> quota = quotas.find(QuotaKind.PRODUCE, call);
    long pauseNanos = quota.map(each -> each.pause(each.take((double) bytes(request)))).orElse(0L);
    if (pauseNanos == 0) {
      handler.handle(request, call);
      return;
    }
    call.pauseReadingFor(pauseNanos);
    handler.handle(
        request,
        new InterceptedCall(
            call,
            message -> {
              if (message instanceof ProduceResponseData response) {
                response.setThrottleTimeMs((int) TimeUnit.NANOSECONDS.toMillis(pauseNanos));
              }
              call.respond(message);
            }));
  }

  private static long bytes(ProduceRequestData request) {
    long bytes = 0;
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
      }
    }
    return bytes;
  }
}
