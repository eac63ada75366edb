package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.state.GroupsState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.pcollections.TreePMap;

/** Read-only views of share groups. */
final class ShareReads {
  private ShareReads() {}

  static List<ShareGroup> all(GroupsState state) {
    return state.groups().values().stream()
        .filter(ShareGroup.class::isInstance)
        .map(ShareGroup.class::cast)
        .toList();
  }

  /** The topics in which a group has share partitions; none unless it is a share group. */
  static Map<Uuid, ShareTopic> topics(GroupsState state, String id) {
    return state.group(id, ShareGroup.class).map(ShareGroup::topics).orElse(TreePMap.empty());
  }

  static ShareGroup group(GroupsState state, String id) {
    String problem = state.group(id).isPresent() ? "is not a share group." : "not found.";
    return state
        .group(id, ShareGroup.class)
        .orElseThrow(() -> new GroupIdNotFoundException("Group " + id + " " + problem));
  }

  /**
   * Builds the ShareGroupDescribe entry of a share group.
   *
   * @throws GroupIdNotFoundException if there is no share group with this ID
   */
  static DescribedGroup describe(GroupsState state, String id) {
    ShareGroup group = group(state, id);
    return new DescribedGroup()
        .setGroupId(id)
        .setGroupState(group.stateText())
        .setGroupEpoch(group.epoch())
        .setAssignmentEpoch(group.assignmentEpoch())
        .setAssignorName(ShareAssignor.NAME)
        .setMembers(group.members().values().stream().map(it -> describe(group, it)).toList());
  }

  /**
   * Describes a share group's member and its assignment, leaving out partitions of deleted topics.
   */
  private static Member describe(ShareGroup group, ShareMember member) {
    List<TopicPartitions> assigned = new ArrayList<>();
    for (var each : PartitionId.byTopic(member.current().assigned().keySet()).entrySet()) {
      ShareTopic topic = group.topics().get(each.getKey());
      if (topic != null) {
        assigned.add(
            new TopicPartitions()
                .setTopicId(topic.id())
                .setTopicName(topic.name())
                .setPartitions(each.getValue()));
      }
    }
    ShareMember.Metadata sent = member.metadata();
    return new Member()
        .setMemberId(member.id())
        .setRackId(sent.rackId().orElse(null))
        .setMemberEpoch(member.epoch())
        .setClientId(sent.clientId())
        .setClientHost(sent.clientHost())
        .setSubscribedTopicNames(List.copyOf(sent.topics()))
        .setAssignment(new Assignment().setTopicPartitions(assigned));
  }
}
