package io.barnabas.admin.changes;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.queues.ShareOffsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** The visible groups that have committed offsets for some topics, or are assigned to them. */
public final class TopicReaders {
  /**
   * The number of groups that are queried together, which bounds the memory for their responses.
   */
  private static final int GROUPS_AT_ONCE = 100;

  private final Set<String> topics;
  private final Map<String, SortedSet<String>> groupsByTopic = new HashMap<>();
  private boolean isComplete;

  private TopicReaders(Set<String> topics) {
    this.topics = topics;
  }

  /** Reads each group once, however many topics there are. */
  public static TopicReaders read(Admin admin, Set<String> topics) {
    TopicReaders readers = new TopicReaders(topics);
    ListGroupsResult listed = admin.listGroups(new ListGroupsOptions());
    List<GroupListing> all = List.copyOf(Blocking.await(listed.valid()));
    readers.isComplete = Blocking.await(listed.errors()).isEmpty();
    for (int i = 0; i < all.size(); i += GROUPS_AT_ONCE) {
      List<GroupListing> some = all.subList(i, Math.min(all.size(), i + GROUPS_AT_ONCE));
      readers.addConsumerGroups(admin, some.stream().filter(it -> !isShare(it)).toList());
      readers.addShareGroups(admin, some.stream().filter(TopicReaders::isShare).toList());
    }
    return readers;
  }

  public SortedSet<String> of(String topic) {
    return groupsByTopic.getOrDefault(topic, new TreeSet<>());
  }

  /** Whether all coordinators responded. */
  public boolean isComplete() {
    return isComplete;
  }

  private static boolean isShare(GroupListing group) {
    return group.type().equals(Optional.of(GroupType.SHARE));
  }

  private void add(String topic, String group) {
    if (topics.contains(topic)) {
      groupsByTopic.computeIfAbsent(topic, _ -> new TreeSet<>()).add(group);
    }
  }

  private void addConsumerGroups(Admin admin, List<GroupListing> groups) {
    ListConsumerGroupOffsetsResult committed =
        admin.listConsumerGroupOffsets(
            groups.stream()
                .map(GroupListing::groupId)
                .distinct()
                .collect(Collectors.toMap(id -> id, _ -> new ListConsumerGroupOffsetsSpec())));
    Map<String, KafkaFuture<ConsumerGroupDescription>> described =
        admin
            .describeConsumerGroups(
                groups.stream()
                    .filter(group -> !group.groupState().equals(Optional.of(GroupState.EMPTY)))
                    .map(GroupListing::groupId)
                    .toList())
            .describedGroups();
    for (GroupListing group : groups) {
      String id = group.groupId();
      try {
        Blocking.await(committed.partitionsToOffsetAndMetadata(id))
            .keySet()
            .forEach(partition -> add(partition.topic(), id));
        if (described.containsKey(id)) {
          Blocking.await(described, id).members().stream()
              .flatMap(member -> member.assignment().topicPartitions().stream())
              .forEach(partition -> add(partition.topic(), id));
        }
      } catch (GroupIdNotFoundException
          | GroupAuthorizationException
          | IllegalArgumentException e) {
        // The group is gone or hidden, or its members are not consumers.
      } catch (ApiException e) {
        isComplete = false;
      }
    }
  }

  private void addShareGroups(Admin admin, List<GroupListing> groups) {
    List<String> ids = groups.stream().map(GroupListing::groupId).toList();
    Outcomes<ShareOffsets> offsets = ShareOffsets.readAsync(admin, ids);
    for (String id : ids) {
      try {
        offsets.await(id).partitions().forEach(partition -> add(partition.topic(), id));
      } catch (ApiException e) {
        // A group that the ACLs hide does not make the list incomplete.
        isComplete &= e instanceof GroupAuthorizationException;
      }
    }
  }
}
