package io.barnabas.transactions;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.FutureFailures;
import io.barnabas.coordinator.Producer;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.PartitionsResult;
import io.barnabas.transactions.state.TransactionCommand;
import io.barnabas.transactions.state.TransactionPartitions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * AddPartitionsToTxn, versions 0 to 5: adds partitions to a producer's transaction, or begins one
 * with them. If one partition cannot be added, none is, and the others are OPERATION_NOT_ATTEMPTED.
 *
 * <ul>
 *   <li>1: a throttle time
 *   <li>2: PRODUCER_FENCED may be returned
 *   <li>3: compact encoding
 *   <li>4: the form of brokers, which ask for many producers at once before they append their first
 *       records (KIP-890). They may only ask whether partitions were added
 *   <li>5: TRANSACTION_ABORTABLE may be returned
 * </ul>
 */
final class AddPartitionsToTxnHandler extends Handler<AddPartitionsToTxnRequestData> {
  private static final int FIRST_WITH_FENCED = 2;
  private static final int FIRST_OF_BROKERS = 4;

  private final Supplier<ClusterImage> images;
  private final Transactions transactions;

  AddPartitionsToTxnHandler(Supplier<ClusterImage> images, Transactions transactions) {
    super(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 5);
    this.images = images;
    this.transactions = transactions;
  }

  @Override
  public void handle(AddPartitionsToTxnRequestData request, Call call) {
    if (call.version() < FIRST_OF_BROKERS) {
      AddPartitionsToTxnTransaction only =
          new AddPartitionsToTxnTransaction()
              .setTransactionalId(request.v3AndBelowTransactionalId())
              .setProducerId(request.v3AndBelowProducerId())
              .setProducerEpoch(request.v3AndBelowProducerEpoch())
              .setTopics(request.v3AndBelowTopics());
      Futures.respond(
          call,
          add(only, call)
              .thenApply(errors ->
                  new AddPartitionsToTxnResponseData()
                      .setResultsByTopicV3AndBelow(results(errors))));
    } else if (!call.access().allowsOnCluster(AclOperation.CLUSTER_ACTION)) {
      call.respond(
          new AddPartitionsToTxnResponseData()
              .setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
    } else {
      Futures.respond(call, addAll(request, call));
    }
  }

  private CompletableFuture<AddPartitionsToTxnResponseData> addAll(
      AddPartitionsToTxnRequestData request, Call call) {
    List<CompletableFuture<AddPartitionsToTxnResult>> results = new ArrayList<>();
    for (AddPartitionsToTxnTransaction asked : request.transactions()) {
      results.add(
          add(asked, call)
              .thenApply(errors ->
                  new AddPartitionsToTxnResult()
                      .setTransactionalId(asked.transactionalId())
                      .setTopicResults(results(errors))));
    }
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(_ -> {
          AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
          results.forEach(result -> response.resultsByTransaction().add(result.join()));
          return response;
        });
  }

  /**
   * Validates a transaction's partitions and submits them to the coordinator. The future yields
   * each partition's error, and never fails.
   */
  private CompletableFuture<Map<TopicPartition, Errors>> add(
      AddPartitionsToTxnTransaction asked, Call call) {

    boolean isOfClient = call.version() < FIRST_OF_BROKERS;
    String id = asked.transactionalId();
    boolean mayUseId =
        !isOfClient || call.access().allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id);
    Map<TopicPartition, Errors> errors = check(asked, topic -> mayUseId && mayWrite(topic, call));
    if (!mayUseId) {
      errors.replaceAll((partition, error) -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    } else if (id.isEmpty()) {
      errors.replaceAll((partition, error) -> Errors.INVALID_REQUEST);
    } else if (errors.values().stream().anyMatch(error -> error != Errors.NONE)) {
      errors.replaceAll(
          (partition, error) -> error == Errors.NONE ? Errors.OPERATION_NOT_ATTEMPTED : error);
    } else {
      return transactions
          .<PartitionsResult>submit(
              new TransactionCommand.Add(
                  id,
                  new Producer(asked.producerId(), asked.producerEpoch()),
                  TransactionPartitions.of(errors.keySet()),
                  asked.verifyOnly(),
                  isOfClient,
                  (short) Transactions.clientVersion(!isOfClient)))
          .exceptionally(failure ->
              new PartitionsResult(FutureFailures.error(failure), TransactionPartitions.NONE))
          .thenApply(response -> applyCoordinatorResult(errors, response, call.version()));
    }
    return CompletableFuture.completedFuture(errors);
  }

  /**
   * Checks that each requested partition exists and may be written to, and returns its error or
   * NONE.
   */
  private Map<TopicPartition, Errors> check(
      AddPartitionsToTxnTransaction asked, Predicate<String> isWritable) {
    ClusterImage image = images.get();
    Map<TopicPartition, Errors> errors = new LinkedHashMap<>();
    for (AddPartitionsToTxnTopic topic : asked.topics()) {
      Optional<TopicImage> found = image.topicByName(topic.name());
      // The coordinator keeps the name, so it shares the image's string.
      String name = found.map(TopicImage::name).orElse(topic.name());
      boolean mayWrite = isWritable.test(name);
      for (int number : topic.partitions()) {
        boolean exists = found.isPresent() && found.get().partitions().containsKey(number);
        errors.put(
            new TopicPartition(name, number),
            !mayWrite
                ? Errors.TOPIC_AUTHORIZATION_FAILED
                : exists ? Errors.NONE : Errors.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
    return errors;
  }

  /**
   * Returns whether the sender may add a topic to a transaction. Clients need the WRITE permission
   * and cannot add internal topics; brokers may add only {@code __consumer_offsets} among those.
   */
  private static boolean mayWrite(String topic, Call call) {
    return call.version() < FIRST_OF_BROKERS
        ? !TopicImage.isInternal(topic)
            && call.access().allows(AclOperation.WRITE, ResourceType.TOPIC, topic)
        : !TopicImage.isInternal(topic) || topic.equals(Topic.GROUP_METADATA_TOPIC_NAME);
  }

  private static Map<TopicPartition, Errors> applyCoordinatorResult(
      Map<TopicPartition, Errors> errors, PartitionsResult response, short version) {
    Errors ofAll = Transactions.errorForClient(response.error(), version >= FIRST_WITH_FENCED);
    errors.replaceAll((partition, error) -> ofAll);
    response
        .missing()
        .list()
        .forEach(partition -> errors.put(partition, Errors.TRANSACTION_ABORTABLE));
    return errors;
  }

  private static AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection results(
      Map<TopicPartition, Errors> errors) {
    AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection results =
        new AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection();
    errors.forEach((partition, error) -> {
      AddPartitionsToTxnTopicResult topic = results.find(partition.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopicResult().setName(partition.topic());
        results.add(topic);
      }
      topic
          .resultsByPartition()
          .add(
              new AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult()
                  .setPartitionIndex(partition.partition())
                  .setPartitionErrorCode(error.code()));
    });
    return results;
  }
}
