package io.barnabas.records;

import io.barnabas.api.Handler;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.replica.manager.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * OffsetForLeaderEpoch, versions 2 to 4: where a leader epoch ended, so that a reader finds out
 * whether records that it has read were truncated.
 *
 * <ul>
 *   <li>2: the leader epoch that the reader believes in, and is fenced by
 *   <li>3: a replica id. A broker's id is INVALID_REQUEST, because the request cannot prove it
 *   <li>4: compact encoding
 * </ul>
 *
 * Epoch and offset are -1 where nothing is known of that epoch or an earlier one.
 */
final class OffsetForLeaderEpochHandler extends Handler<OffsetForLeaderEpochRequestData> {
  private static final int DEBUGGING_REPLICA_ID = -2;

  private final Replicas replicas;

  OffsetForLeaderEpochHandler(Replicas replicas) {
    super(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, 4);
    this.replicas = replicas;
  }

  @Override
  public void handle(OffsetForLeaderEpochRequestData request, Call call) {
    OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
    ReplicaLookup lookup = replicas.lookup(call.client().hasConnection(), call::recordRemoteWait);
    boolean seesAll =
        call.access()
            .allowsInListing(
                AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    for (OffsetForLeaderTopic topic : request.topics()) {
      List<EpochEndOffset> ends = new ArrayList<>(topic.partitions().size());
      boolean isVisible =
          seesAll || call.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic());
      for (OffsetForLeaderPartition partition : topic.partitions()) {
        ends.add(
            !isVisible
                ? refused(partition, Errors.TOPIC_AUTHORIZATION_FAILED)
                : isConsumer(request.replicaId())
                    ? epochEndOffset(lookup, topic.topic(), partition)
                    : refused(partition, Errors.INVALID_REQUEST));
      }
      response
          .topics()
          .add(new OffsetForLeaderTopicResult().setTopic(topic.topic()).setPartitions(ends));
    }
    call.respond(response);
  }

  private static EpochEndOffset refused(OffsetForLeaderPartition asked, Errors error) {
    return new EpochEndOffset().setPartition(asked.partition()).setErrorCode(error.code());
  }

  private static boolean isConsumer(int replicaId) {
    return replicaId == OffsetsForLeaderEpochRequest.CONSUMER_REPLICA_ID
        || replicaId == DEBUGGING_REPLICA_ID;
  }

  private static EpochEndOffset epochEndOffset(
      ReplicaLookup lookup, String topic, OffsetForLeaderPartition asked) {
    EpochEndOffset response = new EpochEndOffset().setPartition(asked.partition());
    try {
      EpochEnd end =
          lookup
              .require(new TopicPartition(topic, asked.partition()))
              .endOffsetForEpoch(
                  asked.leaderEpoch(),
                  asked.currentLeaderEpoch() < 0
                      ? OptionalInt.empty()
                      : OptionalInt.of(asked.currentLeaderEpoch()));
      return response.setLeaderEpoch(end.epoch()).setEndOffset(end.endOffset());
    } catch (ApiException e) {
      return response.setErrorCode(Errors.forException(e).code());
    }
  }
}
