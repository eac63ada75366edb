package io.barnabas.transactions;

import io.barnabas.api.Handler;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.TransactionReads;
import io.barnabas.transactions.state.TransactionReads.Filter;
import io.barnabas.world.Clock;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * ListTransactions, versions 0 to 2: the transactional ids that this node coordinates, or an error
 * if it does not know all of them.
 *
 * <ul>
 *   <li>1: only transactions that have been open for long. Kafka's response has producers without a
 *       transaction, too
 *   <li>2: only transactional ids that match a regular expression, in the syntax of RE2
 * </ul>
 */
final class ListTransactionsHandler extends Handler<ListTransactionsRequestData> {
  private final Clock clock;
  private final Transactions transactions;

  ListTransactionsHandler(Clock clock, Transactions transactions) {
    super(ApiKeys.LIST_TRANSACTIONS, 0, 2);
    this.clock = clock;
    this.transactions = transactions;
  }

  @Override
  public void handle(ListTransactionsRequestData request, Call call) {
    ListTransactionsResponseData response = new ListTransactionsResponseData();
    try {
      Filter filter = Filter.of(request);
      response.setUnknownStateFilters(filter.unknownStatuses());
      long nowMs = clock.wallTimeMillis();
      transactions
          .readAll(state -> TransactionReads.list(state, filter, nowMs))
          .forEach(response.transactionStates()::addAll);
      if (!TransactionCoordinators.isNode(call)) {
        Access access = call.access();
        response
            .transactionStates()
            .removeIf(each ->
                !access.allowsInLoggedListing(
                    AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, each.transactionalId()));
      }
    } catch (ApiException e) {
      response = new ListTransactionsResponseData().setErrorCode(Errors.forException(e).code());
    }
    call.respond(response);
  }
}
