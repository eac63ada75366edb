package io.barnabas.transactions;

import io.barnabas.api.Handler;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.TransactionReads;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * DescribeTransactions, version 0: the newest transaction of each transactional id, with its
 * partitions. While it ends, these are the partitions without a marker.
 */
final class DescribeTransactionsHandler extends Handler<DescribeTransactionsRequestData> {
  private final Transactions transactions;

  DescribeTransactionsHandler(Transactions transactions) {
    super(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0);
    this.transactions = transactions;
  }

  @Override
  public void handle(DescribeTransactionsRequestData request, Call call) {
    DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
    Access access = TransactionCoordinators.isNode(call) ? Access.UNLIMITED : call.access();
    request.transactionalIds().stream()
        .distinct()
        .forEach(id -> response.transactionStates().add(describe(id, access)));
    call.respond(response);
  }

  private TransactionState describe(String id, Access access) {
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)) {
      return refusal(id, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    } else if (id.isEmpty()) {
      return refusal(id, Errors.INVALID_REQUEST);
    }
    try {
      TransactionState described =
          transactions
              .read(id, state -> TransactionReads.describe(state, id))
              .orElseGet(() -> refusal(id, Errors.TRANSACTIONAL_ID_NOT_FOUND));
      described
          .topics()
          .removeIf(topic ->
              !access.allowsInLoggedListing(
                  AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic()));
      return described;
    } catch (ApiException e) {
      return refusal(id, Errors.forException(e));
    }
  }

  private static TransactionState refusal(String id, Errors error) {
    return new TransactionState().setTransactionalId(id).setErrorCode(error.code());
  }
}
