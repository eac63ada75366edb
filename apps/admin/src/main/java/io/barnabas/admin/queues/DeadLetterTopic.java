package io.barnabas.admin.queues;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.Topics;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Finds the topic for a share group's dead letters. */
public final class DeadLetterTopic {
  /** The group setting that names the dead letter topic. */
  public static final String SETTING = "errors.deadletterqueue.topic.name";

  private DeadLetterTopic() {}

  /**
   * Returns the name of the group's dead letter topic, and throws an {@link AdminException} if it
   * has none.
   */
  public static String require(Admin admin, String group) {
    return of(admin, group)
        .orElseThrow(() ->
            new AdminException(
                "The group %s has no dead letter topic: %s is not set.".formatted(group, SETTING)));
  }

  /**
   * Returns the name of the group's dead letter topic, or empty if none is set. Requires
   * DescribeConfigs on the group.
   */
  public static Optional<String> of(Admin admin, String group) {
    return Optional.ofNullable(ResourceSettings.ofGroup(group).ownValues(admin).get(SETTING))
        .map(String::strip)
        .filter(name -> !name.isEmpty());
  }

  /**
   * Counts the offsets of a dead letter topic that no redrive of the group has passed. If groups
   * share the topic, that includes the dead letters of the others. The result is empty if the
   * topic's offsets or the progress of the redrives cannot be read.
   */
  public static OptionalLong countWaiting(Admin admin, String group, String topic) {
    try {
      TopicDescription described = Topics.describe(admin, topic);
      Set<TopicPartition> all = new PartitionChoice(topic, List.of()).of(described);
      LedPartitions.Bounds log =
          LedPartitions.of(admin, List.of(described)).bounds(IsolationLevel.READ_UNCOMMITTED);
      ShareOffsets progress = ShareOffsets.read(admin, group + Redrive.PROGRESS_SUFFIX, all);
      if (!Stream.of(log.starts().keySet(), log.ends().keySet(), progress.partitions())
          .allMatch(known -> known.containsAll(all))) {
        return OptionalLong.empty();
      }
      long waiting = 0;
      for (TopicPartition id : all) {
        long next =
            Math.max(log.starts().getOrDefault(id, 0L), progress.starts().getOrDefault(id, 0L));
        waiting += Math.max(0, log.ends().getOrDefault(id, 0L) - next);
      }
      return OptionalLong.of(waiting);
    } catch (AdminException | ApiException _) {
      // The topic is missing, an ACL hides it or the progress, or a coordinator does not respond.
      return OptionalLong.empty();
    }
  }
}
