package io.barnabas.transactions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.coordinator.Producer;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.ProducerResult;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * EndTxn, versions 0 to 5: commits or aborts a transaction. Responds when that is decided for good.
 * The markers are written after that.
 *
 * <ul>
 *   <li>1: a throttle time
 *   <li>2: PRODUCER_FENCED may be returned
 *   <li>3: compact encoding
 *   <li>4: TRANSACTION_ABORTABLE may be returned
 *   <li>5: the response has the producer's next epoch, so that each transaction has its own
 *       (KIP-890)
 * </ul>
 */
final class EndTxnHandler extends Handler<EndTxnRequestData> {
  private static final int FIRST_WITH_FENCED = 2;
  private static final int FIRST_WITH_EPOCH = 5;

  private final Transactions transactions;

  EndTxnHandler(Transactions transactions) {
    super(ApiKeys.END_TXN, 0, 5);
    this.transactions = transactions;
  }

  @Override
  public void handle(EndTxnRequestData request, Call call) {
    String id = request.transactionalId();
    boolean hasEpoch = call.version() >= FIRST_WITH_EPOCH;
    if (!call.access().allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
      call.respond(
          toResponse(
              ProducerResult.refusal(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
              call.version()));
    } else if (id.isEmpty()) {
      call.respond(toResponse(ProducerResult.refusal(Errors.INVALID_REQUEST), call.version()));
    } else {
      Futures.respond(
          call,
          transactions.end(
              id,
              new Producer(request.producerId(), request.producerEpoch()),
              request.committed(),
              Transactions.clientVersion(hasEpoch)),
          decided -> toResponse(decided, call.version()),
          error -> toResponse(ProducerResult.refusal(error), call.version()));
    }
  }

  private static EndTxnResponseData toResponse(ProducerResult decided, short version) {
    EndTxnResponseData response =
        new EndTxnResponseData()
            .setErrorCode(
                Transactions.errorForClient(decided.error(), version >= FIRST_WITH_FENCED).code());
    return version < FIRST_WITH_EPOCH
        ? response
        : response
            .setProducerId(decided.producer().id())
            .setProducerEpoch(decided.producer().epoch());
  }
}
