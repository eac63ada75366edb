package io.barnabas.admin.groups;

import io.barnabas.admin.Blocking;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeShareGroupsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.admin.StreamsGroupSubtopologyDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Describes a group of any protocol as a group of consumers. */
public final class GroupDescriptions {
  private GroupDescriptions() {}

  /**
   * Describes a consumer, streams or share group as a consumer group. The members of a streams
   * group have the partitions of their active tasks.
   *
   * @throws GroupIdNotFoundException if there is no such group
   */
  public static ConsumerGroupDescription of(Admin admin, String name) {
    Set<String> asked = Set.of(name);
    try {
      return Blocking.await(
          admin
              .describeConsumerGroups(
                  asked, new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
              .describedGroups(),
          name);
    } catch (GroupIdNotFoundException ofConsumers) {
      DescribeShareGroupsOptions options =
          new DescribeShareGroupsOptions().includeAuthorizedOperations(true);
      return find(
              admin
                  .describeStreamsGroups(
                      asked, new DescribeStreamsGroupsOptions().includeAuthorizedOperations(true))
                  .describedGroups(),
              name)
          .map(group -> asConsumers(group, inputs(admin, group)))
          .or(() ->
              find(admin.describeShareGroups(asked, options).describedGroups(), name)
                  .map(GroupDescriptions::ofShareGroup))
          .orElseThrow(() -> ofConsumers);
    }
  }

  /**
   * Waits for a group's description. Returns empty if the group is not of the requested type, or
   * the cluster does not support that type.
   */
  private static <T> Optional<T> find(Map<String, KafkaFuture<T>> responses, String name) {
    try {
      return Optional.of(Blocking.await(responses, name));
    } catch (GroupIdNotFoundException | UnsupportedVersionException e) {
      return Optional.empty();
    }
  }

  private static ConsumerGroupDescription ofShareGroup(ShareGroupDescription group) {
    return new ConsumerGroupDescription(
        group.groupId(),
        false,
        group.members().stream().map(GroupDescriptions::ofShareMember).toList(),
        "",
        GroupType.SHARE,
        group.groupState(),
        group.coordinator(),
        group.authorizedOperations(),
        Optional.of(group.groupEpoch()),
        Optional.of(group.targetAssignmentEpoch()));
  }

  private static MemberDescription ofShareMember(ShareMemberDescription member) {
    return new MemberDescription(
        member.consumerId(),
        Optional.empty(),
        member.rackId(),
        member.clientId(),
        member.host(),
        new MemberAssignment(member.assignment().topicPartitions()),
        Optional.empty(),
        Optional.of(member.memberEpoch()),
        Optional.empty());
  }

  private static ConsumerGroupDescription asConsumers(
      StreamsGroupDescription group, Map<String, List<TopicDescription>> inputs) {
    return new ConsumerGroupDescription(
        group.groupId(),
        false,
        group.members().stream().map(member -> asConsumer(member, inputs)).toList(),
        "sticky",
        GroupType.STREAMS,
        group.groupState(),
        group.coordinator(),
        group.authorizedOperations(),
        Optional.of(group.groupEpoch()),
        Optional.of(group.targetAssignmentEpoch()));
  }

  private static MemberDescription asConsumer(
      StreamsGroupMemberDescription member, Map<String, List<TopicDescription>> inputs) {
    return new MemberDescription(
        member.memberId(),
        member.instanceId(),
        member.rackId(),
        member.clientId(),
        member.clientHost(),
        partitions(member.assignment(), inputs),
        Optional.of(partitions(member.targetAssignment(), inputs)),
        Optional.of(member.memberEpoch()),
        Optional.empty());
  }

  /** The input topics that exist, by the id of their subtopology. */
  private static Map<String, List<TopicDescription>> inputs(
      Admin admin, StreamsGroupDescription group) {
    Map<String, String> readers = new HashMap<>();
    for (StreamsGroupSubtopologyDescription part : group.subtopologies()) {
      part.sourceTopics().forEach(topic -> readers.put(topic, part.subtopologyId()));
      part.repartitionSourceTopics()
          .keySet()
          .forEach(topic -> readers.put(topic, part.subtopologyId()));
    }
    readers.keySet().retainAll(Blocking.await(admin.listTopics().names()));
    return Blocking.await(admin.describeTopics(readers.keySet()).allTopicNames()).values().stream()
        .collect(Collectors.groupingBy(topic -> Objects.requireNonNull(readers.get(topic.name()))));
  }

  /**
   * Converts a streams member's active tasks to the partitions that they read. Partitions that do
   * not exist are left out, since an input topic may have fewer partitions than there are tasks.
   */
  private static MemberAssignment partitions(
      StreamsGroupMemberAssignment tasks, Map<String, List<TopicDescription>> inputs) {
    Set<TopicPartition> partitions = new HashSet<>();
    for (StreamsGroupMemberAssignment.TaskIds each : tasks.activeTasks()) {
      for (TopicDescription topic : inputs.getOrDefault(each.subtopologyId(), List.of())) {
        each.partitions().stream()
            .filter(number -> number < topic.partitions().size())
            .forEach(number -> partitions.add(new TopicPartition(topic.name(), number)));
      }
    }
    return new MemberAssignment(partitions);
  }
}
