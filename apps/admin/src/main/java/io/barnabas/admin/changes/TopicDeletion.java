package io.barnabas.admin.changes;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.queues.ShareOffsets;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.settings.ShareGroupSettings;
import java.util.ArrayList;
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
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * A preview of what deleting a topic would lose.
 *
 * @param offsets an upper bound on the number of records
 * @param unknownPartitions the number of partitions without a leader, which the offsets leave out
 * @param bytes the size of one replica of each partition, with its part in the object store; empty
 *     without Describe on the cluster, or if that part is not known
 * @param groups the first of the visible groups that have committed offsets for the topic or are
 *     assigned to it
 * @param groupCount the number of all such groups
 * @param mayHaveMoreGroups whether a coordinator did not respond
 * @param recentOffsets how many of the offsets were written in the last minute
 * @param warnings sentences on what else depends on the topic
 */
public record TopicDeletion(
    String topic,
    Uuid id,
    int partitions,
    long offsets,
    int unknownPartitions,
    Optional<Long> bytes,
    List<String> groups,
    int groupCount,
    boolean mayHaveMoreGroups,
    long recentOffsets,
    List<String> warnings) {
  private static final int MAX_NAMED_GROUPS = 20;

  private static final String HOLDS_DEAD_LETTERS =
      "This is a dead letter topic. Its dead letters can no longer be redriven, and the share"
          + " groups that use it keep their failed records pending until it exists again.";

  /**
   * The number of groups that are queried together, which bounds the memory for their responses.
   */
  private static final int GROUPS_AT_ONCE = 100;

  /**
   * Previews the deletion of a topic, without deleting anything.
   *
   * @throws AdminException if the topic is missing or internal
   */
  public static TopicDeletion plan(Admin admin, Reports reports, String name) {
    TopicDescription topic = describeDeletableTopic(admin, name);
    TopicContent content = TopicContent.read(admin, topic);
    ListGroupsResult listed = admin.listGroups(new ListGroupsOptions());
    List<GroupListing> all = List.copyOf(Blocking.await(listed.valid()));
    SortedSet<String> readers = new TreeSet<>();
    boolean isComplete = Blocking.await(listed.errors()).isEmpty();
    for (int i = 0; i < all.size(); i += GROUPS_AT_ONCE) {
      List<GroupListing> some = all.subList(i, Math.min(all.size(), i + GROUPS_AT_ONCE));
      isComplete &=
          addReaders(admin, name, some.stream().filter(it -> !isShare(it)).toList(), readers);
      isComplete &= addShareGroups(admin, name, some, readers);
    }
    return new TopicDeletion(
        name,
        topic.topicId(),
        topic.partitions().size(),
        content.offsetCount(),
        content.unknownPartitions(),
        content
            .bytes(admin, reports)
            .map(sizes -> sizes.values().stream().mapToLong(it -> it).sum()),
        readers.stream().limit(MAX_NAMED_GROUPS).toList(),
        readers.size(),
        !isComplete,
        Arrivals.read(admin, content.ends()).lastMinute(),
        content.isOn(admin, ShareGroupSettings.TOPIC_OPT_IN).orElse(false)
            ? List.of(HOLDS_DEAD_LETTERS)
            : List.of());
  }

  public Effect effect() {
    List<Part> parts = new ArrayList<>(List.of(TopicContent.identity(id)));
    String records = "The topic has up to %s.".formatted(Amounts.count(offsets, "record"));
    parts.add(new Arrivals(recentOffsets).records("records", records, offsets));
    if (recentOffsets > 0) {
      parts.add(Part.of("Producers are writing to it."));
    }
    String size = "It has %s.".formatted(Amounts.count(partitions, "partition"));
    parts.add(Part.atMost("partitions", size, partitions));
    groups.forEach(it -> parts.add(Part.of("The group %s reads it.".formatted(it))));
    int unnamed = groupCount - groups.size();
    String readers = "It is read by %s.".formatted(Amounts.count(groupCount, "group"));
    parts.add(Part.atMost("unnamed groups", readers, unnamed));
    if (mayHaveMoreGroups) {
      parts.add(Part.of("A coordinator did not respond, so more groups may read it."));
    }
    TopicContent.uncounted(unknownPartitions).ifPresent(parts::add);
    warnings.forEach(it -> parts.add(Part.of(it)));
    return new Effect(parts);
  }

  /**
   * Adds to {@code readers} the consumer groups that have offsets or assignments in the topic.
   * Returns whether all coordinators responded.
   */
  private static boolean addReaders(
      Admin admin, String topic, List<GroupListing> groups, Set<String> readers) {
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
    boolean isComplete = true;
    for (GroupListing group : groups) {
      String id = group.groupId();
      try {
        if (Blocking.await(committed.partitionsToOffsetAndMetadata(id)).keySet().stream()
                .anyMatch(partition -> partition.topic().equals(topic))
            || (described.containsKey(id) && isAssigned(Blocking.await(described, id), topic))) {
          readers.add(id);
        }
      } catch (GroupIdNotFoundException
          | GroupAuthorizationException
          | IllegalArgumentException e) {
        // The group is gone or hidden, or its members are not consumers.
      } catch (ApiException e) {
        isComplete = false;
      }
    }
    return isComplete;
  }

  private static boolean isShare(GroupListing group) {
    return group.type().equals(Optional.of(GroupType.SHARE));
  }

  /**
   * Adds to {@code readers} the share groups that have offsets in the topic. Returns whether all
   * coordinators responded.
   */
  private static boolean addShareGroups(
      Admin admin, String topic, List<GroupListing> groups, Set<String> readers) {
    List<String> ids =
        groups.stream().filter(TopicDeletion::isShare).map(GroupListing::groupId).toList();
    Outcomes<ShareOffsets> offsets = ShareOffsets.readAsync(admin, ids);
    boolean isComplete = true;
    for (String id : ids) {
      try {
        if (offsets.await(id).partitions().stream().anyMatch(it -> it.topic().equals(topic))) {
          readers.add(id);
        }
      } catch (ApiException e) {
        // A group that the ACLs hide does not make the list incomplete.
        isComplete &= e instanceof GroupAuthorizationException;
      }
    }
    return isComplete;
  }

  private static boolean isAssigned(ConsumerGroupDescription group, String topic) {
    return group.members().stream()
        .flatMap(member -> member.assignment().topicPartitions().stream())
        .anyMatch(partition -> partition.topic().equals(topic));
  }

  /**
   * Deletes the previewed topic by its ID, so that a newer topic with the same name is never
   * deleted.
   *
   * @throws AdminException if the topic is missing, internal or recreated
   */
  public static void confirm(Admin admin, String name, Uuid id) {
    Topics.requireSame(describeDeletableTopic(admin, name), id);
    Blocking.await(admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all());
  }

  private static TopicDescription describeDeletableTopic(Admin admin, String name) {
    TopicDescription topic = Topics.describe(admin, name);
    if (topic.isInternal()) {
      throw new AdminException(
          ("%s is an internal topic: it holds groups, committed offsets or transactions."
                  + " Only 'barnabas topics delete --force' deletes it.")
              .formatted(name));
    }
    return topic;
  }
}
