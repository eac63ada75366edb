package io.barnabas.admin.mirror;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.records.OffsetReader;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The comparison of a mirror's committed records with those of its source.
 *
 * @param records that both sides have
 * @param missingTopics selected topics of the source that the mirror has not created
 */
public record Verification(
    boolean isEqual, long records, List<String> missingTopics, List<Partition> partitions) {
  /**
   * The comparison of one partition.
   *
   * @param from the later of the log start offsets
   * @param to the first offset that was not compared
   * @param compacted the records that compaction has removed on one side only
   * @param unchecked the source's offsets from {@code to} on, and the one-sided records that were
   *     too many to follow
   * @param digest the SHA-256 of the equal records
   * @param difference the first that was found
   */
  public record Partition(
      @Json.Inline TopicPartition id,
      long from,
      long to,
      long records,
      long compacted,
      long unchecked,
      String digest,
      Optional<String> difference) {}

  /** The clients of one cluster. The reader's consumer has {@link #consumerSettings}. */
  public record Clients(Admin admin, OffsetReader reader) {}

  /**
   * Returns the consumer settings for comparing a mirror with its source. They use read_committed,
   * because compaction may have removed aborted records on one side.
   */
  public static Map<String, String> consumerSettings() {
    Map<String, String> settings = new HashMap<>(OffsetReader.SETTINGS);
    settings.put("isolation.level", "read_committed");
    settings.put("max.partition.fetch.bytes", "1048576");
    settings.put("retry.backoff.ms", "10");
    return settings;
  }

  /**
   * Compares the records of the selected topics in the source and the mirror.
   *
   * @throws AdminException if the expression selects none of the mirror's topics
   */
  public static Verification of(MirrorView view, String regex, Clients source, Clients mirror) {
    Predicate<String> isWanted = Mirrors.selection(regex);
    Map<String, List<Long>> promotedAt = new TreeMap<>();
    view.topics().forEach(it -> promotedAt.put(it.name(), List.of()));
    view.promoted().forEach(it -> promotedAt.put(it.name(), it.endOffsets()));
    promotedAt.keySet().removeIf(isWanted.negate());
    if (promotedAt.isEmpty()) {
      throw new AdminException(
          "The mirror %s has no topic that matches '%s'.".formatted(view.name(), regex));
    }
    List<Partition> partitions = new ArrayList<>();
    promotedAt.forEach((topic, ends) -> partitions.addAll(compare(topic, ends, source, mirror)));
    List<String> missing =
        Blocking.await(source.admin().listTopics().names()).stream()
            .filter(isWanted.and(Mirrors.selection(view.selection())))
            .filter(it -> !promotedAt.containsKey(it))
            .sorted()
            .toList();
    return new Verification(
        missing.isEmpty() && partitions.stream().allMatch(it -> it.difference().isEmpty()),
        partitions.stream().mapToLong(Partition::records).sum(),
        missing,
        partitions);
  }

  /**
   * Compares each partition of a topic in both clusters. The mirror's offsets are read first, so
   * that the source's are never older.
   */
  private static List<Partition> compare(
      String topic, List<Long> promotedAt, Clients source, Clients mirror) {
    Logs here = Logs.read(mirror, topic);
    Logs there = Logs.read(source, topic);
    int count =
        Math.max(there.partitions(), promotedAt.isEmpty() ? here.partitions() : promotedAt.size());
    List<Partition> partitions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      TopicPartition id = new TopicPartition(topic, i);
      Optional<PartitionComparison.Log> original = there.of(id);
      Optional<PartitionComparison.Log> copy = here.of(id);
      if (original.isPresent() && copy.isPresent()) {
        OptionalLong end =
            i < promotedAt.size() ? OptionalLong.of(promotedAt.get(i)) : OptionalLong.empty();
        partitions.add(new PartitionComparison(id, original.get(), copy.get()).run(end));
      } else {
        String why =
            "The partition is missing or offline %s."
                .formatted(copy.isEmpty() ? "here" : "at the source");
        partitions.add(new Partition(id, 0, 0, 0, 0, 0, "", Optional.of(why)));
      }
    }
    return partitions;
  }

  /** The partitions of a topic in one cluster. */
  private record Logs(
      OffsetReader reader,
      int partitions,
      boolean mayCompact,
      LedPartitions.Bounds stable,
      Map<TopicPartition, Long> highWatermarks) {
    static Logs read(Clients clients, String topic) {
      Admin admin = clients.admin();
      List<TopicDescription> found =
          LedPartitions.awaitExistingTopics(
              admin.describeTopics(List.of(topic)).topicNameValues().values());
      LedPartitions led = LedPartitions.of(admin, found);
      TopicConfigs configs = TopicConfigs.read(admin, List.of(topic));
      return new Logs(
          clients.reader(),
          found.stream().mapToInt(it -> it.partitions().size()).sum(),
          configs.byTopic().isEmpty() || configs.hasPolicy(topic, "compact"),
          led.bounds(IsolationLevel.READ_COMMITTED),
          led.endOffsets(IsolationLevel.READ_UNCOMMITTED));
    }

    Optional<PartitionComparison.Log> of(TopicPartition id) {
      Long start = stable.starts().get(id);
      Long lastStable = stable.ends().get(id);
      Long end = highWatermarks.get(id);
      return start == null || lastStable == null || end == null
          ? Optional.empty()
          : Optional.of(new PartitionComparison.Log(reader, mayCompact, start, lastStable, end));
    }
  }
}
