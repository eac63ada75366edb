package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** What a transactional producer asks the coordinators of its transaction and of its group. */
final class CoordinatorRequests {
  private static final int PATIENCE = 30;

  private final ClusterRun run;
  private final Client client;
  private final boolean hasOwnEpochs;

  CoordinatorRequests(ClusterRun run, Client client, boolean hasOwnEpochs) {
    this.run = run;
    this.client = client;
    this.hasOwnEpochs = hasOwnEpochs;
  }

  /** Asks the coordinator of the producer's transactions; empty if there was no response. */
  Optional<ApiMessage> ask(ApiKeys api, int version, ApiMessage request) {
    return ask(Topic.TRANSACTION_STATE_TOPIC_NAME, api, version, request);
  }

  private Optional<ApiMessage> ask(String topic, ApiKeys api, int version, ApiMessage request) {
    int leader = run.coordinator(topic, client.name());
    if (leader < 0) {
      client.sleep(10);
      return Optional.empty();
    }
    return client.ask(leader, api, version, request);
  }

  /** What a try came to. */
  private interface Try {
    Errors run();
  }

  /** Repeats a request while its errors pass. */
  private boolean repeat(ApiKeys api, Try request) {
    for (int tries = 0; tries < PATIENCE; tries++) {
      Errors error = request.run();
      if (error == Errors.NONE) {
        return true;
      } else if (!TransactionalProducer.PASSING.contains(error)) {
        if (!TransactionalProducer.ENDING.contains(error)) {
          client.note(api, error);
        }
        return false;
      }
      client.sleep(5 + client.below(30));
    }
    return false;
  }

  /** Adds partitions to the transaction of an old producer. */
  boolean add(long producerId, short epoch, Collection<TopicPartition> partitions) {
    AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection topics =
        new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection();
    for (TopicPartition partition : partitions) {
      AddPartitionsToTxnTopic topic = topics.find(partition.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopic().setName(partition.topic());
        topics.add(topic);
      }
      topic.partitions().add(partition.partition());
    }
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(client.name())
            .setV3AndBelowProducerId(producerId)
            .setV3AndBelowProducerEpoch(epoch)
            .setV3AndBelowTopics(topics);
    return repeat(
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        () ->
            ask(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, request)
                .map(CoordinatorRequests::firstError)
                .orElse(Errors.NETWORK_EXCEPTION));
  }

  /** The error that keeps all partitions out of the transaction. */
  private static Errors firstError(ApiMessage response) {
    return ((AddPartitionsToTxnResponseData) response)
        .resultsByTopicV3AndBelow().stream()
            .flatMap(topic -> topic.resultsByPartition().stream())
            .map(partition -> Errors.forCode(partition.partitionErrorCode()))
            .filter(error -> error != Errors.NONE && error != Errors.OPERATION_NOT_ATTEMPTED)
            .findFirst()
            .orElse(Errors.NONE);
  }

  /** Commits an offset of the client's group in the transaction. */
  boolean commitOffset(long producerId, short epoch, long offset) {
    return (hasOwnEpochs || addOffsets(producerId, epoch))
        && repeat(ApiKeys.TXN_OFFSET_COMMIT, () -> tryToCommit(request(producerId, epoch, offset)));
  }

  private boolean addOffsets(long producerId, short epoch) {
    AddOffsetsToTxnRequestData request =
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(client.name())
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setGroupId(client.name());
    return repeat(
        ApiKeys.ADD_OFFSETS_TO_TXN,
        () ->
            ask(ApiKeys.ADD_OFFSETS_TO_TXN, 3, request)
                .map(response ->
                    Errors.forCode(((AddOffsetsToTxnResponseData) response).errorCode()))
                .orElse(Errors.NETWORK_EXCEPTION));
  }

  private TxnOffsetCommitRequestData request(long producerId, short epoch, long offset) {
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(client.name())
        .setGroupId(client.name())
        .setProducerId(producerId)
        .setProducerEpoch(epoch)
        .setTopics(
            List.of(
                new TxnOffsetCommitRequestTopic()
                    .setName(Transactions.READ.topic())
                    .setPartitions(
                        List.of(
                            new TxnOffsetCommitRequestPartition()
                                .setPartitionIndex(Transactions.READ.partition())
                                .setCommittedOffset(offset)))));
  }

  private Errors tryToCommit(TxnOffsetCommitRequestData request) {
    return ask(
            Topic.GROUP_METADATA_TOPIC_NAME,
            ApiKeys.TXN_OFFSET_COMMIT,
            hasOwnEpochs ? 5 : 3,
            request)
        .map(response ->
            Errors.forCode(
                ((TxnOffsetCommitResponseData) response)
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .errorCode()))
        .orElse(Errors.NETWORK_EXCEPTION);
  }
}
