package io.barnabas.groups.streams;

import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.Topology;
import io.barnabas.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;

/** Read-only views of streams groups. */
public final class StreamsReads {
  private StreamsReads() {}

  /** The names of all topics in a streams group's topology; none if there is no such group. */
  public static Set<String> topics(GroupsState state, String id) {
    return state
        .group(id, StreamsGroup.class)
        .flatMap(StreamsGroup::topology)
        .<Set<String>>map(Topology::topics)
        .orElse(Set.of());
  }

  /**
   * Builds the StreamsGroupDescribe entry of a group. The result is empty if there is no streams
   * group with this ID.
   */
  public static Optional<DescribedGroup> describe(
      GroupsState state, String id, ClusterImage image) {
    return state.group(id, StreamsGroup.class).map(group -> describe(group, image));
  }

  private static DescribedGroup describe(StreamsGroup group, ClusterImage image) {
    var topology = new StreamsGroupDescribeResponseData.Topology().setSubtopologies(List.of());
    group
        .topology()
        .ifPresent(known ->
            topology
                .setEpoch(known.epoch())
                .setSubtopologies(
                    known.subtopologies().stream().map(part -> describe(part, image)).toList()));
    return new DescribedGroup()
        .setGroupId(group.id())
        .setGroupState(group.stateText())
        .setGroupEpoch(group.epoch())
        .setAssignmentEpoch(group.assignmentEpoch())
        .setTopology(topology)
        .setMembers(group.members().values().stream().map(each -> describe(each, group)).toList());
  }

  private static Subtopology describe(Topology.Subtopology part, ClusterImage image) {
    return new Subtopology()
        .setSubtopologyId(part.id())
        .setSourceTopics(List.copyOf(part.sources()))
        .setRepartitionSinkTopics(List.copyOf(part.sinks()))
        .setStateChangelogTopics(part.changelogs().stream().map(it -> describe(it, image)).toList())
        .setRepartitionSourceTopics(
            part.repartitioned().stream().map(it -> describe(it, image)).toList());
  }

  /** Describes an internal topic of a topology, with its actual partition count if it exists. */
  private static TopicInfo describe(Topology.InternalTopic topic, ClusterImage image) {
    return new TopicInfo()
        .setName(topic.name())
        .setPartitions(
            image
                .topicByName(topic.name())
                .map(found -> found.partitions().size())
                .orElse(topic.partitions()))
        .setReplicationFactor(topic.replicas())
        .setTopicConfigs(pairs(topic.configs()));
  }

  private static Member describe(StreamsMember member, StreamsGroup group) {
    StreamsMember.Metadata said = member.metadata();
    return new Member()
        .setMemberId(member.id())
        .setMemberEpoch(member.epoch())
        .setInstanceId(said.instanceId().orElse(null))
        .setRackId(said.rackId().orElse(null))
        .setClientId(said.client().id())
        .setClientHost(said.client().host())
        .setTopologyEpoch(said.topologyEpoch())
        .setProcessId(said.process())
        .setUserEndpoint(
            said.endpoint()
                .map(at -> new Endpoint().setHost(at.host()).setPort(at.port()))
                .orElse(null))
        .setClientTags(pairs(said.tags()))
        .setAssignment(assignment(member.current().held()))
        .setTargetAssignment(assignment(group.targetOf(member.id())));
  }

  private static List<KeyValue> pairs(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each -> new KeyValue().setKey(each.getKey()).setValue(each.getValue()))
        .toList();
  }

  private static Assignment assignment(Set<Task> tasks) {
    return new Assignment()
        .setActiveTasks(toTaskIds(tasks, Task.Role.ACTIVE))
        .setStandbyTasks(toTaskIds(tasks, Task.Role.STANDBY));
  }

  private static List<TaskIds> toTaskIds(Set<Task> tasks, Task.Role role) {
    return Task.bySubtopology(tasks, role).entrySet().stream()
        .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(each.getValue()))
        .toList();
  }
}
