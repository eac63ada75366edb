package io.barnabas.clusters.simulation.groups;

import io.barnabas.clusters.simulation.Client;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * A thread of Kafka Streams. Each topic has a subtopology of its name, so a task is a partition.
 */
final class StreamsGroupMember extends HeartbeatMember {
  StreamsGroupMember(Groups run, Client client, String group, boolean isStatic) {
    super(run, client, group, isStatic, ApiKeys.STREAMS_GROUP_HEARTBEAT);
  }

  @Override
  Optional<Beat> send(
      int node, int epoch, boolean saysAll, Optional<Map<String, List<Integer>>> owned) {
    var request =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(group())
            .setMemberId(memberId())
            .setInstanceId(instance())
            .setMemberEpoch(epoch);
    if (saysAll) {
      request.setRebalanceTimeoutMs(REBALANCE_MS).setProcessId(client().name());
    }
    if (epoch == 0) {
      request.setTopology(
          new Topology()
              .setSubtopologies(
                  cluster().subscribed().stream().map(StreamsGroupMember::reading).toList()));
    }
    owned.ifPresent(it ->
        request
            .setActiveTasks(it.entrySet().stream().map(StreamsGroupMember::tasks).toList())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of()));
    return client()
        .ask(node, ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, request)
        .map(StreamsGroupHeartbeatResponseData.class::cast)
        .map(it ->
            new Beat(
                Errors.forCode(it.errorCode()),
                it.memberEpoch(),
                Optional.ofNullable(it.activeTasks()).map(StreamsGroupMember::partitions)));
  }

  private static Subtopology reading(String topic) {
    return new Subtopology().setSubtopologyId(topic).setSourceTopics(List.of(topic));
  }

  private static TaskIds tasks(Map.Entry<String, List<Integer>> topic) {
    return new TaskIds().setSubtopologyId(topic.getKey()).setPartitions(topic.getValue());
  }

  private static Set<TopicPartition> partitions(
      List<StreamsGroupHeartbeatResponseData.TaskIds> told) {
    Set<TopicPartition> all = new HashSet<>();
    for (var tasks : told) {
      tasks.partitions().forEach(it -> all.add(new TopicPartition(tasks.subtopologyId(), it)));
    }
    return all;
  }
}
