package io.barnabas.transactions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.BrokerRequests;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Gives a broker a block of producer ids. For brokers; the active controller decides.
 *
 * <p>Version 0.
 */
final class AllocateProducerIdsHandler extends Handler<AllocateProducerIdsRequestData> {
  private final BrokerRequests requests;

  AllocateProducerIdsHandler(BrokerRequests requests) {
    super(ApiKeys.ALLOCATE_PRODUCER_IDS, 0, 0);
    this.requests = requests;
  }

  @Override
  public void handle(AllocateProducerIdsRequestData request, Call call) {
    Futures.answer(call, requests.allocateProducerIds(request));
  }
}
