package io.barnabas.admin.changes;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.settings.ShareGroupSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;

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
   * Previews the deletion of a topic, without deleting anything.
   *
   * @throws AdminException if the topic is missing or internal
   */
  public static TopicDeletion plan(Admin admin, Reports reports, String name) {
    TopicDescription topic = describeDeletableTopic(admin, name);
    TopicContent content = TopicContent.read(admin, topic);
    TopicReaders groups = TopicReaders.read(admin, Set.of(name));
    SortedSet<String> readers = groups.of(name);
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
        !groups.isComplete(),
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
