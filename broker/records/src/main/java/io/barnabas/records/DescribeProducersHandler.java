package io.barnabas.records;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Handler;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.replica.manager.Replicas;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * DescribeProducers, version 0: which producers with an id a partition remembers, and which of them
 * have a transaction open. Each replica responds from its own log. Tools ask the leader by default.
 */
final class DescribeProducersHandler extends Handler<DescribeProducersRequestData> {
  private final Replicas replicas;

  DescribeProducersHandler(Replicas replicas) {
    super(ApiKeys.DESCRIBE_PRODUCERS, 0, 0);
    this.replicas = replicas;
  }

  @Override
  public void handle(DescribeProducersRequestData request, Call call) {
    DescribeProducersResponseData response = new DescribeProducersResponseData();
    ReplicaLookup lookup = replicas.lookup(call.client().hasConnection(), call::recordRemoteWait);
    Set<TopicPartition> described = new HashSet<>();
    for (TopicRequest topic : request.topics()) {
      List<PartitionResponse> partitions = new ArrayList<>(topic.partitionIndexes().size());
      for (int number : topic.partitionIndexes()) {
        TopicPartition partition = new TopicPartition(topic.name(), number);
        if (described.add(partition)) {
          partitions.add(describe(lookup, partition, call.access()));
        }
      }
      response.topics().add(new TopicResponse().setName(topic.name()).setPartitions(partitions));
    }
    call.respond(response);
  }

  private static PartitionResponse describe(
      ReplicaLookup lookup, TopicPartition partition, Access access) {
    PartitionResponse response = new PartitionResponse().setPartitionIndex(partition.partition());
    try {
      Topic.validate(partition.topic());
      AccessChecks.require(access, AclOperation.READ, partition.topic());
      List<ActiveProducer> producers = lookup.require(partition).log().producers();
      return response.setActiveProducers(
          producers.stream().map(DescribeProducersHandler::state).toList());
    } catch (ApiException e) {
      Errors error = Errors.forException(e);
      return response.setErrorCode(error.code()).setErrorMessage(error.message());
    }
  }

  private static ProducerState state(ActiveProducer producer) {
    return new ProducerState()
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setLastSequence(producer.lastSequence())
        .setLastTimestamp(producer.lastTimestampMs())
        .setCoordinatorEpoch(producer.coordinatorEpoch())
        .setCurrentTxnStartOffset(producer.currentTxnStartOffset());
  }
}
