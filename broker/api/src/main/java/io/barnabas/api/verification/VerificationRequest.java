package io.barnabas.api.verification;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks whether partitions belong to a producer's open transaction.
 *
 * @param adds whether the coordinator should add partitions that are missing
 */
public record VerificationRequest(
    String transactionalId,
    long producerId,
    short producerEpoch,
    Set<TopicPartition> partitions,
    boolean adds) {
  public VerificationRequest {
    partitions = Set.copyOf(partitions);
  }

  Map<TopicPartition, Errors> errorForAllPartitions(Errors error) {
    Map<TopicPartition, Errors> errors = new HashMap<>();
    partitions.forEach(partition -> errors.put(partition, error));
    return errors;
  }

  /** Converts this verification into one transaction's entry of an AddPartitionsToTxn request. */
  AddPartitionsToTxnTransaction toRequestEntry() {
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
    return new AddPartitionsToTxnTransaction()
        .setTransactionalId(transactionalId)
        .setProducerId(producerId)
        .setProducerEpoch(producerEpoch)
        .setVerifyOnly(!adds)
        .setTopics(topics);
  }
}
