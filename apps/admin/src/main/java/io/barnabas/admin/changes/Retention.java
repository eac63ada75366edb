package io.barnabas.admin.changes;

import io.barnabas.admin.changes.Effect.Part;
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
   * Returns the losses of the records that this retention would delete and the retention {@code
   * before} keeps. The list is empty if there are none.
   */
  List<Part> lossesSince(Retention before, Admin admin, Reports reports, TopicDescription topic) {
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
    Arrivals arrivals = Arrivals.read(admin, content.ends());
    List<Part> losses = new ArrayList<>();
    if (maxAgeMs < before.maxAgeMs) {
      losses.add(lossByAge(admin, content, arrivals));
    }
    if (maxBytes < before.maxBytes) {
      String sentence =
          "The oldest records of each partition are deleted down to %s, in whole segments%s."
              .formatted(
                  Amounts.bytes(maxBytes), describeExcessBytes(content.bytes(admin, reports)));
      losses.add(arrivals.records("down to " + maxBytes, sentence, content.offsetCount()));
    }
    if (endsTiering) {
      long remote = content.offsetsOffDisk(admin);
      String sentence =
          "The records that are only in the object store are deleted: now up to %s of %s."
              .formatted(Amounts.count(remote), all);
      losses.add(arrivals.records("only in the object store", sentence, remote));
    }
    if (startsCompaction) {
      String sentence =
          ("Compaction keeps only the newest record of each key, of now up to %s. It deletes"
                  + " records without a key, and producers can no longer write them.")
              .formatted(all);
      losses.add(arrivals.records("compaction", sentence, content.offsetCount()));
    }
    if (topic.isInternal()) {
      losses.add(
          Part.of("This topic is internal: its records are groups, offsets or transactions."));
    }
    TopicContent.uncounted(content.unknownPartitions()).ifPresent(losses::add);
    return List.copyOf(losses);
  }

  /** Records keep growing older, so the limit includes those that expire before a confirmation. */
  private Part lossByAge(Admin admin, TopicContent content, Arrivals arrivals) {
    long oldestKeptMs = Times.nowMs() - maxAgeMs;
    long older = content.offsetsOlderThan(admin, Math.max(0, oldestKeptMs));
    long soonOlder =
        content.offsetsOlderThan(
            admin, Math.max(0, oldestKeptMs + Arrivals.TIME_TO_CONFIRM.toMillis()));
    String sentence =
        "Records older than %s are deleted, in whole segments: now up to %s of %s."
            .formatted(
                formatMaxAge(),
                Amounts.count(older),
                Amounts.count(content.offsetCount(), "record"));
    return new Part("older than " + maxAgeMs, sentence, older, arrivals.limitOf(soonOlder));
  }

  private String formatMaxAge() {
    return maxAgeMs < 1_000
        ? maxAgeMs + " ms"
        : Amounts.duration(maxAgeMs).replaceFirst(" 0 [a-z]+$", "");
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
