package io.barnabas.server.api;

import io.barnabas.net.ApiHandler;
import java.util.List;

/** The APIs of producers and of the coordinators of their transactions. */
final class TransactionApis {
  private TransactionApis() {}

  static List<ApiHandler<?>> handlers(ControlContext context, Transactions transactions) {
    return List.of(
        new AuditedAborts(
            new InitProducerIdHandler(transactions.producerIds(), transactions::initialise),
            transactions,
            context.audit()),
        new AddPartitionsToTxnHandler(context, transactions),
        new AddOffsetsToTxnHandler(context, transactions),
        new EndTxnHandler(transactions),
        new DescribeTransactionsHandler(transactions),
        new ListTransactionsHandler(context.world().clock(), transactions));
  }
}
