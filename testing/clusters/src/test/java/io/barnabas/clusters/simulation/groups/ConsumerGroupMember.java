package io.barnabas.clusters.simulation.groups;

import io.barnabas.clusters.simulation.Client;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** A member of a group that speaks the consumer protocol. */
final class ConsumerGroupMember extends HeartbeatMember {
  private final boolean byExpression;

  ConsumerGroupMember(
      Groups run, Client client, String group, boolean isStatic, boolean byExpression) {
    super(run, client, group, isStatic, ApiKeys.CONSUMER_GROUP_HEARTBEAT);
    this.byExpression = byExpression;
  }

  @Override
  Optional<Beat> send(
      int node, int epoch, boolean saysAll, Optional<Map<String, List<Integer>>> owned) {
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group())
            .setMemberId(memberId())
            .setInstanceId(instance())
            .setMemberEpoch(epoch);
    if (saysAll) {
      request
          .setRebalanceTimeoutMs(REBALANCE_MS)
          .setSubscribedTopicNames(byExpression ? List.of() : cluster().subscribed())
          .setSubscribedTopicRegex(byExpression ? "[ab]" : null);
    }
    owned.ifPresent(
        it -> request.setTopicPartitions(it.entrySet().stream().map(this::inRequest).toList()));
    return client()
        .ask(node, ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request)
        .map(ConsumerGroupHeartbeatResponseData.class::cast)
        .map(it ->
            new Beat(
                Errors.forCode(it.errorCode()),
                it.memberEpoch(),
                Optional.ofNullable(it.assignment()).map(this::partitions)));
  }

  private TopicPartitions inRequest(Map.Entry<String, List<Integer>> topic) {
    return new TopicPartitions()
        .setTopicId(cluster().idOf(topic.getKey()))
        .setPartitions(topic.getValue());
  }

  private Set<TopicPartition> partitions(ConsumerGroupHeartbeatResponseData.Assignment told) {
    Set<TopicPartition> all = new HashSet<>();
    for (var topic : told.topicPartitions()) {
      topic
          .partitions()
          .forEach(it -> all.add(new TopicPartition(cluster().nameOf(topic.topicId()), it)));
    }
    return all;
  }
}
