package io.barnabas.server.api;

import io.barnabas.coordinator.transaction.TransactionStatus;
import io.barnabas.net.Call;
import io.barnabas.server.api.Change.Deed;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Audits each InitProducerId that aborts the open transaction of another producer. Operators abort
 * a transaction with this request, and so does a producer that replaces an earlier one.
 */
final class AuditedAborts extends Handler<InitProducerIdRequestData> {
  private final InitProducerIdHandler handler;
  private final Transactions transactions;
  private final AuditLog audit;

  AuditedAborts(InitProducerIdHandler handler, Transactions transactions, AuditLog audit) {
    super(handler.api(), handler.oldestVersion(), handler.newestVersion());
    this.handler = handler;
    this.transactions = transactions;
    this.audit = audit;
  }

  @Override
  public void handle(InitProducerIdRequestData request, Call call) {
    String id = request.transactionalId();
    if (id == null || request.producerId() != RecordBatch.NO_PRODUCER_ID || !isOpen(id)) {
      handler.handle(request, call);
      return;
    }
    handler.handle(
        request,
        new AnsweringCall(
            call,
            answer -> {
              audit.answered(call.client(), api(), List.of(abort(id, answer)));
              call.answer(answer);
            }));
  }

  private boolean isOpen(String id) {
    try {
      return transactions
          .read(id, state -> state.find(id))
          .filter(transaction -> transaction.status() == TransactionStatus.ONGOING)
          .isPresent();
    } catch (ApiException e) {
      // This node does not coordinate the id, and the handler answers so.
      return false;
    }
  }

  /** CONCURRENT_TRANSACTIONS says that the markers of the abort are under way. */
  private static Change abort(String id, ApiMessage answer) {
    Errors error = Errors.forCode(((InitProducerIdResponseData) answer).errorCode());
    return new Change(
        Deed.ABORT,
        "transactional id " + Change.shortened(id),
        "",
        error == Errors.CONCURRENT_TRANSACTIONS ? Errors.NONE : error);
  }
}
