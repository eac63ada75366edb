package io.barnabas.api.simulated;

import io.barnabas.api.verification.CoordinatorLink;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** A coordinator of transactions that responds as a test wants. It confirms all at first. */
public final class FakeCoordinator implements CoordinatorLink {
  /** The transactions of each request. */
  public final List<List<AddPartitionsToTxnTransaction>> requests = new ArrayList<>();

  /** The error for all partitions of a transaction. */
  public Function<AddPartitionsToTxnTransaction, Errors> decides = _ -> Errors.NONE;

  /** Replies leave when this is done. */
  public CompletableFuture<Void> replies = CompletableFuture.completedFuture(null);

  public OptionalInt node = OptionalInt.of(1);

  /** For a node without transactions. */
  public static FakeCoordinator none() {
    FakeCoordinator none = new FakeCoordinator();
    none.node = OptionalInt.empty();
    return none;
  }

  @Override
  public OptionalInt coordinator(String transactionalId) {
    return node;
  }

  @Override
  public CompletableFuture<AddPartitionsToTxnResponseData> ask(
      int asked, AddPartitionsToTxnRequestData request) {
    // On the way to another node this fails if the request cannot be written.
    request.size(new ObjectSerializationCache(), request.highestSupportedVersion());
    List<AddPartitionsToTxnTransaction> transactions = new ArrayList<>();
    AddPartitionsToTxnResponseData reply = new AddPartitionsToTxnResponseData();
    for (AddPartitionsToTxnTransaction transaction : request.transactions()) {
      transactions.add(transaction.duplicate());
      reply.resultsByTransaction().add(respond(transaction));
    }
    requests.add(transactions);
    return replies.thenApply(_ -> reply);
  }

  private AddPartitionsToTxnResult respond(AddPartitionsToTxnTransaction transaction) {
    Errors error = decides.apply(transaction);
    AddPartitionsToTxnResult result =
        new AddPartitionsToTxnResult().setTransactionalId(transaction.transactionalId());
    transaction
        .topics()
        .forEach(topic -> {
          AddPartitionsToTxnTopicResult responded =
              new AddPartitionsToTxnTopicResult().setName(topic.name());
          topic
              .partitions()
              .forEach(partition ->
                  responded
                      .resultsByPartition()
                      .add(
                          new AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult()
                              .setPartitionIndex(partition)
                              .setPartitionErrorCode(error.code())));
          result.topicResults().add(responded);
        });
    return result;
  }
}
