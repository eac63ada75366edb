package io.barnabas.transactions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.pipeline.TopicCreator;
import io.barnabas.control.Controller;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.PartitionsResult;
import io.barnabas.transactions.state.TransactionCommand;
import io.barnabas.transactions.state.TransactionPartitions;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * AddOffsetsToTxn, versions 0 to 4: adds the offsets of a group to a producer's transaction, before
 * the first TxnOffsetCommit. Clients of {@code transaction.version} 2 do without it.
 *
 * <ul>
 *   <li>1: a throttle time
 *   <li>2: PRODUCER_FENCED may be returned
 *   <li>3: compact encoding
 *   <li>4: TRANSACTION_ABORTABLE may be returned
 * </ul>
 */
final class AddOffsetsToTxnHandler extends Handler<AddOffsetsToTxnRequestData> {
  private static final int FIRST_WITH_FENCED = 2;
  private static final int CREATION_LIMIT_MS = 10_000;

  private final World world;
  private final Controller controller;
  private final TopicCreator creator;
  private final Transactions transactions;

  AddOffsetsToTxnHandler(
      World world, Controller controller, TopicCreator creator, Transactions transactions) {
    super(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4);
    this.world = world;
    this.controller = controller;
    this.creator = creator;
    this.transactions = transactions;
  }

  @Override
  public void handle(AddOffsetsToTxnRequestData request, Call call) {
    String id = request.transactionalId();
    String group = request.groupId();
    if (!call.access().allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
      call.respond(toResponse(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, call));
    } else if (!call.access().allows(AclOperation.READ, ResourceType.GROUP, group)) {
      call.respond(toResponse(Errors.GROUP_AUTHORIZATION_FAILED, call));
    } else if (id.isEmpty()) {
      call.respond(toResponse(Errors.INVALID_REQUEST, call));
    } else {
      Futures.respond(
          call,
          ensureOffsetsTopic()
              .thenCompose(topic ->
                  add(
                      request,
                      new TopicPartition(
                          topic.name(),
                          Coordinator.partitionOf(group, topic.partitions().size())))),
          response -> toResponse(response.error(), call),
          error -> toResponse(error, call));
    }
  }

  /**
   * Returns the topic {@code __consumer_offsets}, creating it and waiting for it if necessary,
   * because some clients do not retry soon enough.
   */
  private CompletableFuture<TopicImage> ensureOffsetsTopic() {
    Optional<TopicImage> known = controller.image().topicByName(Topic.GROUP_METADATA_TOPIC_NAME);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(known.get());
    }
    CompletableFuture<Void> seen =
        creator
            .create(Topic.GROUP_METADATA_TOPIC_NAME)
            .thenCompose(created -> controller.readBarrier());
    return Futures.within(world, CREATION_LIMIT_MS, seen)
        .handle((done, failure) ->
            controller
                .image()
                .topicByName(Topic.GROUP_METADATA_TOPIC_NAME)
                .orElseThrow(() ->
                    new CoordinatorLoadInProgressException(
                        "The topic of the groups' offsets is not there yet")));
  }

  private CompletableFuture<PartitionsResult> add(
      AddOffsetsToTxnRequestData request, TopicPartition partition) {
    return transactions.submit(
        new TransactionCommand.Add(
            request.transactionalId(),
            new Producer(request.producerId(), request.producerEpoch()),
            TransactionPartitions.of(List.of(partition)),
            false,
            true,
            (short) Transactions.clientVersion(false)));
  }

  private static AddOffsetsToTxnResponseData toResponse(Errors error, Call call) {
    return new AddOffsetsToTxnResponseData()
        .setErrorCode(
            Transactions.errorForClient(error, call.version() >= FIRST_WITH_FENCED).code());
  }
}
