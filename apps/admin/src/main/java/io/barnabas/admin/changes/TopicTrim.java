package io.barnabas.admin.changes;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.OffsetTarget;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.topics.Trim;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * A preview of deleting the oldest records of a topic.
 *
 * @param offsets an upper bound on the number of records that are deleted
 */
public record TopicTrim(String topic, Uuid id, long offsets, List<Cut> partitions) {
  /**
   * The offsets of one partition in a trim: the log start offset now ({@code start}) and afterwards
   * ({@code then}), and the end offset.
   */
  public record Cut(int partition, long start, long then, long end) {
    private long offsets() {
      return Math.max(0, then - start);
    }
  }

  /**
   * Previews the deletion of the records before a position, without deleting anything.
   *
   * @param partitions empty for all
   * @throws AdminException if the topic is missing, internal or only compacted
   */
  public static TopicTrim plan(
      Admin admin, String name, List<Integer> partitions, LogPosition before) {
    TopicDescription topic = describeTrimmableTopic(admin, name);
    List<String> choices =
        partitions.isEmpty()
            ? List.of(name)
            : partitions.stream().map(it -> name + ":" + it).toList();
    List<Cut> cuts =
        Trim.plan(admin, choices, before, false).partitions().stream().map(TopicTrim::cut).toList();
    return of(name, topic.topicId(), cuts);
  }

  private static TopicTrim of(String name, Uuid id, List<Cut> cuts) {
    return new TopicTrim(name, id, cuts.stream().mapToLong(Cut::offsets).sum(), cuts);
  }

  private Effect effect() {
    List<Part> parts = new ArrayList<>();
    for (Cut cut : partitions) {
      String name = topic + "-" + cut.partition();
      String loss = "%s loses up to %s.".formatted(name, Amounts.count(cut.offsets(), "record"));
      parts.add(Part.atMost(name, loss, cut.offsets()));
      if (cut.then() > cut.end()) {
        parts.add(Part.of("%s was truncated to offset %s.".formatted(name, cut.end())));
      }
    }
    return new Effect(parts);
  }

  /**
   * Deletes the records before the previewed offsets, so that records which have arrived since the
   * preview are kept. Returns what was deleted, which is less than the preview if retention or
   * another trim has deleted records since.
   *
   * @throws AdminException if the topic is missing, internal, only compacted or recreated
   */
  public static TopicTrim confirm(Admin admin, String name, Uuid id, List<Cut> cuts) {
    // To a broker, the offset -1 means all records.
    if (cuts.isEmpty() || cuts.stream().anyMatch(it -> it.then() < 0)) {
      throw new InvalidArgumentException("Confirm a trim with the partitions of its preview.");
    }
    TopicDescription topic = describeTrimmableTopic(admin, name);
    Topics.requireSame(topic, id);
    Map<Integer, Long> firstKept =
        cuts.stream().collect(Collectors.toMap(Cut::partition, Cut::then, Math::min));
    Set<TopicPartition> chosen =
        new PartitionChoice(name, List.copyOf(firstKept.keySet())).of(topic);
    List<OffsetTarget> targets = new ArrayList<>();
    for (OffsetTarget log : OffsetTarget.bounds(admin, chosen)) {
      long then = Math.max(log.start(), firstKept.getOrDefault(log.id().partition(), 0L));
      targets.add(new OffsetTarget(log.id(), log.start(), then, log.end()));
    }
    TopicTrim now = of(name, id, targets.stream().map(TopicTrim::cut).toList());
    now.effect().requireCoveredBy(of(name, id, cuts).effect());
    var _ = new Trim(false, targets).execute(admin);
    return now;
  }

  private static Cut cut(OffsetTarget target) {
    return new Cut(target.id().partition(), target.start(), target.then(), target.end());
  }

  private static TopicDescription describeTrimmableTopic(Admin admin, String name) {
    TopicDescription topic = Topics.describe(admin, name);
    if (topic.isInternal()) {
      throw new AdminException(
          "%s is an internal topic. Only 'barnabas topics trim --force' deletes its records."
              .formatted(name));
    }
    if (isOnlyCompacted(admin, name)) {
      throw new AdminException(
          ("The cleanup.policy of %s does not allow deleting records. Set it to compact,delete"
                  + " first.")
              .formatted(name));
    }
    return topic;
  }

  private static boolean isOnlyCompacted(Admin admin, String name) {
    try {
      String policy =
          ResourceSettings.ofTopic(name)
              .describe(admin, List.of("cleanup.policy"), false)
              .getFirst()
              .value();
      return policy.contains("compact") && !policy.contains("delete");
    } catch (TopicAuthorizationException e) {
      // A trim does not require DescribeConfigs. If the topic is only compacted, its leaders refuse
      // the trim.
      return false;
    }
  }
}
