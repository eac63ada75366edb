package io.barnabas.groups.machine;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.offset.DeletedTopics;
import io.barnabas.groups.state.ClassicGroup;
import io.barnabas.groups.state.ClassicGroup.State;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Read-only views of groups. */
public final class GroupReads {
  private GroupReads() {}

  /**
   * A group's offset for a partition; empty if it was committed for a deleted topic of the same
   * name.
   */
  public static Optional<CommittedOffset> offset(
      GroupsState state, String group, TopicIdPartition partition) {
    return state
        .offsets()
        .find(group, partition.topicPartition())
        .filter(
            offset -> !DeletedTopics.isForDifferentTopicId(offset.topicId(), partition.topicId()));
  }

  /** Returns the partitions for which the group has offsets pending in open transactions. */
  public static Set<TopicPartition> partitionsWithPendingOffsets(GroupsState state, String group) {
    return state.pending().of(group);
  }

  /**
   * Returns a group's committed offsets for the topics that exist in the metadata image, by topic
   * and partition number.
   */
  public static Map<NamedTopic, Map<Integer, CommittedOffset>> offsets(
      GroupsState state, String group, ClusterImage image) {
    Map<NamedTopic, Map<Integer, CommittedOffset>> found = new HashMap<>();
    state
        .offsets()
        .of(group)
        .forEach((name, numbers) -> {
          Uuid id = image.topicIds().get(name);
          if (id != null) {
            found.put(new NamedTopic(name, id), committedFor(id, numbers));
          }
        });
    found.values().removeIf(Map::isEmpty);
    return found;
  }

  @FunctionalInterface
  public interface OffsetReader {
    void read(TopicIdPartition partition, long offset) throws IOException;
  }

  /**
   * Passes each of a group's committed offsets for existing topics to the reader. Unlike {@link
   * #offsets}, it copies no maps.
   */
  public static void readOffsets(
      GroupsState state, String group, ClusterImage image, OffsetReader reader) throws IOException {
    for (var topic : state.offsets().of(group).entrySet()) {
      readOffsets(topic.getKey(), topic.getValue(), image, reader);
    }
  }

  private static void readOffsets(
      String topic, Map<Integer, CommittedOffset> numbers, ClusterImage image, OffsetReader reader)
      throws IOException {
    Uuid id = image.topicIds().get(topic);
    if (id == null) {
      return;
    }
    for (Map.Entry<Integer, CommittedOffset> each : numbers.entrySet()) {
      if (!DeletedTopics.isForDifferentTopicId(each.getValue().topicId(), id)) {
        reader.read(new TopicIdPartition(id, each.getKey(), topic), each.getValue().offset());
      }
    }
  }

  private static Map<Integer, CommittedOffset> committedFor(
      Uuid topic, Map<Integer, CommittedOffset> numbers) {
    Map<Integer, CommittedOffset> committed = new TreeMap<>(numbers);
    committed
        .values()
        .removeIf(offset -> DeletedTopics.isForDifferentTopicId(offset.topicId(), topic));
    return committed;
  }

  /**
   * Checks the member that fetches offsets. Returns NONE if it is valid, or if the request names no
   * member.
   */
  public static Errors checkFetchingMember(
      GroupsState state, String group, Optional<String> memberId, int memberEpoch) {
    return memberId.isEmpty() && memberEpoch < 0
        ? Errors.NONE
        : state.group(group).map(it -> it.checkFetch(memberId, memberEpoch)).orElse(Errors.NONE);
  }

  public static boolean exists(GroupsState state, String id) {
    return state.group(id).isPresent();
  }

  public static int memberCount(GroupsState state, String id) {
    return state.group(id).map(group -> group.members().size()).orElse(0);
  }

  /**
   * Builds the DescribeGroups entry of a classic group. The result is empty if there is no classic
   * group with this ID.
   */
  public static Optional<DescribedGroup> describe(GroupsState state, String id) {
    return state.classic(id).map(GroupReads::describe);
  }

  private static DescribedGroup describe(ClassicGroup group) {
    boolean stable = group.is(State.STABLE);
    List<DescribedGroupMember> members = new ArrayList<>();
    for (ClassicMember member : group.members().values()) {
      DescribedGroupMember described =
          new DescribedGroupMember()
              .setMemberId(member.id())
              .setGroupInstanceId(member.instanceId().orElse(null))
              .setClientId(member.clientId())
              .setClientHost(member.clientHost());
      if (stable) {
        described
            .setMemberMetadata(group.metadataOf(member).array())
            .setMemberAssignment(member.assignment().array());
      }
      members.add(described);
    }
    return new DescribedGroup()
        .setGroupId(group.id())
        .setGroupState(group.state().toString())
        .setProtocolType(group.protocolType().orElse(""))
        .setProtocolData(stable ? group.protocol().orElse("") : "")
        .setMembers(members);
  }

  /**
   * Builds the ListGroups entries of the groups that match both filters.
   *
   * @param states the group states to include, ignoring case; an empty list means all
   * @param types the group types to include, ignoring case; an empty list means all
   */
  public static List<ListedGroup> list(GroupsState state, List<String> states, List<String> types) {
    Set<String> wantedStates = lowerCase(states);
    Set<String> wantedTypes = lowerCase(types);
    List<ListedGroup> listed = new ArrayList<>();
    for (String id : state.ids()) {
      Group group = state.group(id).orElseThrow();
      String groupState = group.stateText();
      if (isWanted(wantedStates, groupState) && isWanted(wantedTypes, group.type())) {
        listed.add(
            new ListedGroup()
                .setGroupId(id)
                .setProtocolType(group.protocolTypeName())
                .setGroupState(groupState)
                .setGroupType(group.type()));
      }
    }
    return listed;
  }

  private static boolean isWanted(Set<String> words, String word) {
    return words.isEmpty() || words.contains(word.toLowerCase(Locale.ROOT));
  }

  private static Set<String> lowerCase(List<String> words) {
    return words.stream().map(word -> word.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
  }
}
