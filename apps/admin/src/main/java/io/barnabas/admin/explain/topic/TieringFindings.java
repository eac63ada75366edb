package io.barnabas.admin.explain.topic;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.tiering.TieredPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Where the records of a tiered topic are, and why they stay there. */
public final class TieringFindings {
  private TieringFindings() {}

  public static Optional<Finding> failure(TieringView view, long nowMs) {
    return view.failure()
        .map(failure ->
            Finding.of(TopicCause.TIERING_FAILS, view.describeFailure())
                .because(ErrorMessages.sentence(failure.reason()))
                .since(nowMs - failure.ageMs())
                .details(List.of(view.describeSizes()))
                .step(TieringView.REMEDY, ShellCommand.of("cluster disks")));
  }

  /**
   * Returns the findings about the tiered storage of a topic or a partition.
   *
   * @param partitions must not be empty
   */
  static List<Finding> of(List<TieredPartition> partitions, TopicConfigs configs, long nowMs) {
    TieringView view = TieringView.of(partitions, false);
    TieredPartition largest =
        Collections.max(partitions, Comparator.comparingLong(TieredPartition::remoteBytes));
    String topic = largest.topic();
    Finding tiered =
        Finding.of(TopicCause.TIERED, view.describeSizes())
            .because(
                "A segment is uploaded when it is closed, replicated, and before the first open"
                    + " transaction. Only then can it leave the disk.")
            .details(
                Stream.of(
                        offsets(largest),
                        closedSegments(view, topic, configs),
                        activeSegments(partitions, topic, configs),
                        localRetention(topic, configs))
                    .flatMap(Optional::stream)
                    .toList());
    List<Finding> findings = new ArrayList<>(failure(view, nowMs).stream().toList());
    if (isCopyDisabled(topic, configs)) {
      findings.add(
          Finding.of(TopicCause.TIERING_COPY_DISABLED, "New segments are not uploaded.")
              .because("remote.log.copy.disable is true."));
    }
    findings.add(tiered);
    return findings;
  }

  private static Optional<String> offsets(TieredPartition it) {
    return it.remoteSegments() == 0
        ? Optional.empty()
        : Optional.of(
            "%s-%s has the offsets %s to %s in the store, and those from %s on the leader's disk."
                .formatted(
                    it.topic(),
                    it.partition(),
                    it.logStartOffset(),
                    it.tieredEndOffset() - 1,
                    it.localStartOffset()));
  }

  private static boolean isCopyDisabled(String topic, TopicConfigs configs) {
    return configs.value(topic, "remote.log.copy.disable").map(Boolean::parseBoolean).orElse(false);
  }

  private static Optional<String> closedSegments(
      TieringView view, String topic, TopicConfigs configs) {
    if (view.lagBytes() == 0 || view.failure().isPresent() || isCopyDisabled(topic, configs)) {
      return Optional.empty();
    }
    boolean isDelayed =
        Stream.of("remote.copy.lag.ms", "remote.copy.lag.bytes")
            .noneMatch(name -> configs.value(topic, name).orElse("0").equals("0"));
    return Optional.of(
        isDelayed
            ? "Closed segments wait for remote.copy.lag.ms or remote.copy.lag.bytes."
            : "Closed segments are being uploaded, unless they wait for an open transaction or for"
                + " remote.log.manager.copy.max.bytes.per.second.");
  }

  private static Optional<String> activeSegments(
      List<TieredPartition> partitions, String topic, TopicConfigs configs) {
    long bytes = partitions.stream().mapToLong(it -> it.copyBytes() - it.lagBytes()).sum();
    if (bytes <= 0 || isCopyDisabled(topic, configs)) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s are in active segments, whose upload waits until they close: at %s, at %s, or when"
                + " all their records are beyond the local retention.")
            .formatted(
                Amounts.bytes(bytes),
                formatLimit(topic, configs, "segment.bytes").orElse("segment.bytes"),
                formatLimit(topic, configs, "segment.ms").orElse("segment.ms")));
  }

  private static Optional<String> localRetention(String topic, TopicConfigs configs) {
    if (configs.byTopic().isEmpty()) {
      return Optional.empty();
    }
    List<String> limits =
        Stream.of("local.retention.ms", "local.retention.bytes")
            .flatMap(name -> formatLimit(topic, configs, name).stream())
            .toList();
    return Optional.of(
        limits.isEmpty()
            ? "Without local.retention.ms or local.retention.bytes, uploads free no disk space."
            : "Uploaded segments leave the disk beyond %s.".formatted(String.join(" or ", limits)));
  }

  /**
   * Formats a topic's limit as "name (value)", or returns empty if the setting is unknown or
   * negative.
   */
  private static Optional<String> formatLimit(String topic, TopicConfigs configs, String setting) {
    return configs
        .value(topic, setting)
        .map(Long::parseLong)
        .filter(it -> it >= 0)
        .map(it -> setting.endsWith(".ms") ? Times.format(it) : Amounts.bytes(it))
        .map(value -> "%s (%s)".formatted(setting, value));
  }
}
