package io.barnabas.groups.streams;

import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.Topology;
import io.barnabas.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;

/**
 * Builds the list of which endpoint hosts which partitions' state in a streams group, for
 * interactive queries. The list's epoch in the protocol is a hash of its content, because a counter
 * would restart with each new coordinator.
 */
final class StreamsEndpoints {
  private StreamsEndpoints() {}

  /**
   * Returns a hash of a member's endpoint and assigned tasks, or 0 if it has no endpoint. The
   * group's endpoint hash is the sum over its members.
   */
  static int hash(StreamsMember member) {
    if (member.metadata().endpoint().isEmpty()) {
      return 0;
    }
    StreamsMember.Endpoint endpoint = member.metadata().endpoint().get();
    FieldWriter fields = new FieldWriter().compactString(endpoint.host()).int32(endpoint.port());
    StreamsRecords.FORMAT.writeTarget(fields, member.current().assigned().keySet());
    return (int) fields.hash();
  }

  /**
   * Lists the active and standby partitions of each endpoint in the group. Members with the same
   * endpoint share one entry, because older clients would keep only the last.
   */
  static List<EndpointToPartitions> of(StreamsGroup group, Topology topology, ClusterImage image) {
    Map<StreamsMember.Endpoint, TreeSet<Task>> tasks = new LinkedHashMap<>();
    for (StreamsMember member : group.members().values()) {
      member
          .metadata()
          .endpoint()
          .map(endpoint -> tasks.computeIfAbsent(endpoint, _ -> new TreeSet<>()))
          .ifPresent(there -> there.addAll(member.current().assigned().keySet()));
    }
    Map<String, List<String>> inputs = new HashMap<>();
    if (!tasks.isEmpty()) {
      topology.subtopologies().forEach(part -> inputs.put(part.id(), part.inputs()));
    }
    List<EndpointToPartitions> entries = new ArrayList<>();
    tasks.forEach((endpoint, there) ->
        entries.add(
            new EndpointToPartitions()
                .setUserEndpoint(
                    new StreamsGroupHeartbeatResponseData.Endpoint()
                        .setHost(endpoint.host())
                        .setPort(endpoint.port()))
                .setActivePartitions(partitions(there, Task.Role.ACTIVE, inputs, image))
                .setStandbyPartitions(partitions(there, Task.Role.STANDBY, inputs, image))));
    return entries;
  }

  /**
   * Returns the input partitions of the tasks with the given role. Task numbers beyond an input
   * topic's partition count are skipped.
   */
  private static List<TopicPartition> partitions(
      SortedSet<Task> tasks, Task.Role role, Map<String, List<String>> inputs, ClusterImage image) {
    SortedMap<String, TopicPartition> byTopic = new TreeMap<>();
    Task.bySubtopology(tasks, role)
        .forEach((subtopology, numbers) -> {
          for (String topic : inputs.getOrDefault(subtopology, List.of())) {
            int count = image.topicByName(topic).map(it -> it.partitions().size()).orElse(0);
            byTopic
                .computeIfAbsent(topic, _ -> new TopicPartition().setTopic(topic))
                .partitions()
                .addAll(numbers.stream().takeWhile(number -> number < count).toList());
          }
        });
    return List.copyOf(byTopic.values());
  }
}
