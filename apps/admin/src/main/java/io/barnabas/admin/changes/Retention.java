package io.barnabas.admin.changes;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.metadata.settings.TieredTopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * The settings by which a topic deletes records.
 *
 * @param maxAgeMs the retention time; {@link #UNLIMITED} if there is none or the cleanup policy
 *     does not delete
 * @param maxBytes the retention size of each partition, unlimited in the same cases
 */
record Retention(long maxAgeMs, long maxBytes, boolean compacts, boolean isTiered) {
  private static final long UNLIMITED = Long.MAX_VALUE;

  /** Reads the retention from a topic's settings, which must already be validated. */
  static Retention of(Map<String, String> settings) {
    String policy = settings.getOrDefault("cleanup.policy", "");
    boolean deletes = policy.contains("delete");
    return new Retention(
        deletes ? limit(settings, "retention.ms") : UNLIMITED,
        deletes ? limit(settings, "retention.bytes") : UNLIMITED,
        policy.contains("compact"),
        TieredTopicSettings.isTiered(settings));
  }

  private static long limit(Map<String, String> settings, String name) {
    long limit = Long.parseLong(settings.getOrDefault(name, "-1").trim());
    return limit < 0 ? UNLIMITED : limit;
  }

  /**
   * Returns warnings about the records that this retention would delete and the retention {@code
   * before} keeps. The list is empty if there are none.
   */
  List<String> lossesSince(Retention before, Admin admin, Reports reports, TopicDescription topic) {
    boolean startsCompaction = compacts && !before.compacts;
    boolean endsTiering = before.isTiered && !isTiered;
    if (maxAgeMs >= before.maxAgeMs
        && maxBytes >= before.maxBytes
        && !startsCompaction
        && !endsTiering) {
      return List.of();
    }
    TopicContent content = TopicContent.read(admin, topic);
    String all = Amounts.count(content.offsetCount(), "record");
    List<String> losses = new ArrayList<>();
    if (maxAgeMs < before.maxAgeMs) {
      long older = content.offsetsOlderThan(admin, Math.max(0, Times.nowMs() - maxAgeMs));
      losses.add(
          "Records older than %s are deleted, in whole segments: now up to %s of %s."
              .formatted(formatMaxAge(), Amounts.count(older), all));
    }
    if (maxBytes < before.maxBytes) {
      losses.add(
          "The oldest records of each partition are deleted down to %s, in whole segments%s."
              .formatted(
                  Amounts.bytes(maxBytes), describeExcessBytes(content.bytes(admin, reports))));
    }
    if (endsTiering) {
      losses.add(
          "The records that are only in the object store are deleted: now up to %s of %s."
              .formatted(Amounts.count(content.offsetsOffDisk(admin)), all));
    }
    if (startsCompaction) {
      losses.add(
          ("Compaction keeps only the newest record of each key, of now up to %s. It deletes"
                  + " records without a key, and producers can no longer write them.")
              .formatted(all));
    }
    if (topic.isInternal()) {
      losses.add("This topic is internal: its records are groups, offsets or transactions.");
    }
    if (content.unknownPartitions() > 0) {
      losses.add(
          "The counts leave out %s without a leader."
              .formatted(Amounts.count(content.unknownPartitions(), "partition")));
    }
    return List.copyOf(losses);
  }

  private String formatMaxAge() {
    return maxAgeMs < 1_000
        ? maxAgeMs + " ms"
        : Amounts.duration(maxAgeMs).replaceFirst(" 0 .$", "");
  }

  private String describeExcessBytes(Optional<Map<TopicPartition, Long>> bytes) {
    return bytes
        .map(Map::values)
        .map(sizes ->
            ": now up to %s of %s"
                .formatted(
                    Amounts.bytes(sizes.stream().mapToLong(it -> Math.max(0, it - maxBytes)).sum()),
                    Amounts.bytes(sizes.stream().mapToLong(it -> it).sum())))
        .orElse("");
  }
}
