package io.barnabas.admin.explain.topic;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.replicas.PartitionRetention;
import io.barnabas.reports.replicas.PartitionRetention.Compaction;
import io.barnabas.reports.replicas.PartitionRetention.Deletion;
import io.barnabas.reports.replicas.PartitionRetention.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Explains why retention or compaction has not removed old records yet. Partitions with the same
 * cause share a finding, which has the numbers of the largest.
 *
 * @param partition the partition that is explained; empty for the whole topic
 * @param nowMs the time by the leaders' clocks
 */
record RetentionFindings(
    String topic, OptionalInt partition, List<PartitionRetention> partitions, long nowMs) {
  /**
   * A record's timestamp may be this far in the future without a finding, since clocks differ a
   * little.
   */
  private static final long CLOCK_SKEW_MS = Duration.ofMinutes(1).toMillis();

  /**
   * A timestamp further in the future than this causes a warning instead of a note. By default a
   * node refuses such timestamps.
   */
  private static final long FAR_AHEAD_MS = Duration.ofHours(1).toMillis();

  /**
   * The suggested segment size or age is the retention limit divided by this number, so that a log
   * exceeds the limit by a quarter at most.
   */
  private static final int SEGMENTS_PER_LIMIT = 4;

  private static final long MIN_SEGMENT_MS = Duration.ofMinutes(1).toMillis();
  private static final long MIB = 1 << 20;

  List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    for (List<PartitionRetention> alike : largestFirst(PartitionRetention::deletion)) {
      deletion(alike.getFirst(), names(alike)).ifPresent(findings::add);
    }
    findings.addAll(compactions());
    return findings;
  }

  List<Finding> compactions() {
    List<Finding> findings = new ArrayList<>();
    for (List<PartitionRetention> alike : largestFirst(RetentionFindings::state)) {
      compaction(alike.getFirst(), names(alike)).ifPresent(findings::add);
    }
    return findings;
  }

  /**
   * Returns sentences on the retention limits in effect, and on when the oldest segment expires.
   */
  List<String> facts() {
    List<String> facts = new ArrayList<>(policy());
    partitions.stream()
        .filter(each -> each.deletion() == Deletion.WITHIN_LIMITS)
        .flatMapToLong(each -> each.expiresAtMs().stream())
        .min()
        .ifPresent(atMs ->
            facts.add(
                "The oldest segment expires in %s.".formatted(Amounts.duration(atMs - nowMs))));
    return facts;
  }

  /**
   * Returns a sentence on the topic's cleanup policy and retention limits, or none if no partition
   * was reported.
   */
  List<String> policy() {
    return partitions.stream().limit(1).map(it -> policy(it.settings())).toList();
  }

  private static String policy(Settings settings) {
    boolean compacts = settings.cleanupPolicy().contains("compact");
    if (!settings.cleanupPolicy().contains("delete")) {
      return compacts
          ? "cleanup.policy is compact: the latest record of each key stays, whatever retention.ms"
              + " says."
          : "cleanup.policy is empty: records are never deleted.";
    }
    String limits =
        limits(settings).isEmpty()
            ? "Neither retention.ms nor retention.bytes is set: segments never expire."
            : "Segments are deleted beyond %s.".formatted(limits(settings));
    return compacts ? limits + " The topic is also compacted." : limits;
  }

  private static String limits(Settings settings) {
    List<String> limits = new ArrayList<>();
    if (settings.retentionMs() >= 0) {
      limits.add("retention.ms (%s)".formatted(Times.format(settings.retentionMs())));
    }
    if (settings.retentionBytes() >= 0) {
      limits.add(
          "retention.bytes (%s per partition)".formatted(Amounts.bytes(settings.retentionBytes())));
    }
    return String.join(" or ", limits);
  }

  private Optional<Finding> deletion(PartitionRetention log, PartitionNames names) {
    String what =
        "%s records beyond %s.".formatted(names.withVerb("keeps", "keep"), limits(log.settings()));
    return switch (log.deletion()) {
      case EMPTY, NO_DELETE_POLICY, NO_LIMIT, WITHIN_LIMITS, UNKNOWN -> Optional.empty();
      case NEXT_CHECK ->
          Optional.of(
              withTrim(
                  Finding.of(TopicCause.RETENTION_NEXT_CHECK, what)
                      .because(
                          ("The next retention check deletes them, in %s"
                                  + " (log.retention.check.interval.ms).")
                              .formatted(Amounts.duration(log.nextCheckMs() - nowMs))),
                  log));
      case NOT_REPLICATED ->
          Optional.of(
              Finding.of(TopicCause.RETENTION_NOT_REPLICATED, what)
                  .because("Retention stops at the high watermark, which waits for the ISR."));
      case FUTURE_TIMESTAMP -> futureTimestampFinding(log);
      case ACTIVE_SEGMENT ->
          Optional.of(
              withSmallerSegmentAdvice(Finding.of(TopicCause.RETENTION_ACTIVE_SEGMENT, what), log)
                  .because(
                      "Retention deletes only whole segments, and all records are in the active"
                          + " segment.")
                  .details(List.of(activeSegment(log))));
      case PARTLY_RETAINED ->
          Optional.of(
              withSmallerSegmentAdvice(Finding.of(TopicCause.RETENTION_WHOLE_SEGMENT, what), log)
                  .because(
                      "Retention deletes only whole segments, and the oldest one also has records"
                          + " within the limits."));
    };
  }

  private Optional<Finding> futureTimestampFinding(PartitionRetention any) {
    PartitionRetention log =
        partitions.stream()
            .filter(each -> each.deletion() == any.deletion())
            .max(Comparator.comparingLong(each -> each.oldest().maxTimestampMs().orElse(nowMs)))
            .orElse(any);
    long timestampMs = log.oldest().maxTimestampMs().orElse(nowMs);
    if (timestampMs - nowMs <= CLOCK_SKEW_MS) {
      return Optional.empty();
    }
    boolean isActive = log.oldest().baseOffset() == log.active().baseOffset();
    Step trim =
        isActive
            ? Step.of(
                "A trim cannot delete that segment while it is the active one. Ask again once it"
                    + " has rolled, at %s (segment.bytes)."
                        .formatted(Amounts.bytes(log.settings().segmentBytes())))
            : Step.of(
                "See what deleting the present records would remove. Use an offset to keep the"
                    + " newer ones.",
                ShellCommand.of("topics trim", topic + ":" + log.partition())
                    .option("--before", "end"));
    return Optional.of(
        Finding.of(
                TopicCause.RETENTION_FUTURE_TIMESTAMP,
                "The oldest segment of %s does not age, and retention.ms deletes nothing after it."
                    .formatted(id(log)))
            .withSeverity(timestampMs - nowMs > FAR_AHEAD_MS ? Severity.WARNING : Severity.NOTE)
            .because(
                "A record in it has the timestamp %s, which is %s in the future."
                    .formatted(
                        Amounts.timestampToSecond(timestampMs),
                        Amounts.duration(timestampMs - nowMs)))
            .step(
                "Correct the producer's timestamps, or let the leader set them.",
                configSetCommand("message.timestamp.type=LogAppendTime"))
            .steps(List.of(trim)));
  }

  private Finding withSmallerSegmentAdvice(Finding finding, PartitionRetention log) {
    Settings settings = log.settings();
    List<Object> smaller = new ArrayList<>();
    // In whole seconds, because the commands take no unit for milliseconds.
    long segmentMs =
        Math.max(MIN_SEGMENT_MS, settings.retentionMs() / SEGMENTS_PER_LIMIT / 1_000 * 1_000);
    if (isTooOld(log) && settings.segmentMs() > segmentMs) {
      smaller.add("segment.ms=" + Times.format(segmentMs));
    }
    long segmentMib = Math.max(1, settings.retentionBytes() / SEGMENTS_PER_LIMIT / MIB);
    if (isTooLarge(log) && settings.segmentBytes() > segmentMib * MIB) {
      smaller.add("segment.bytes=%sMiB".formatted(segmentMib));
    }
    Finding advised =
        smaller.isEmpty()
            ? finding
            : finding.step(
                "Roll segments sooner from now on.", configSetCommand(smaller.toArray()));
    return withTrim(advised, log).details(describeTrimmedRecords(log));
  }

  /**
   * Returns a line which explains that trimmed records stay on disk, if the log start offset lies
   * inside the oldest segment.
   */
  private List<String> describeTrimmedRecords(PartitionRetention log) {
    return log.logStartOffset() > log.oldest().baseOffset()
        ? List.of(
            ("Clients cannot read %s before offset %s any more. The trimmed records stay on the"
                    + " disk until their segment is deleted.")
                .formatted(id(log), log.logStartOffset()))
        : List.of();
  }

  private Finding withTrim(Finding finding, PartitionRetention log) {
    long seconds = Math.ceilDiv(Math.max(1, log.settings().retentionMs()), 1_000);
    return isTooOld(log)
        ? finding.step(
            "See what deleting the old records now would remove.",
            ShellCommand.of(
                    "topics trim", partition.isEmpty() ? topic : topic + ":" + partition.getAsInt())
                .option("--before", Times.format(seconds * 1_000)))
        : finding;
  }

  private boolean isTooOld(PartitionRetention log) {
    OptionalLong firstMs = log.oldest().firstTimestampMs();
    long oldestMs = firstMs.orElse(log.oldest().maxTimestampMs().orElse(nowMs));
    return log.settings().retentionMs() >= 0 && nowMs - oldestMs > log.settings().retentionMs();
  }

  private static boolean isTooLarge(PartitionRetention log) {
    return log.settings().retentionBytes() >= 0 && log.bytes() > log.settings().retentionBytes();
  }

  private String activeSegment(PartitionRetention log) {
    OptionalLong afterMs = log.rollsAfterMs();
    return "The active segment of %s has %s. It rolls at %s (segment.bytes)%s."
        .formatted(
            id(log),
            Amounts.bytes(log.active().bytes()),
            Amounts.bytes(log.settings().segmentBytes()),
            afterMs.isEmpty()
                ? ""
                : ", or with the first record after %s (segment.ms)"
                    .formatted(Amounts.timestampToSecond(afterMs.getAsLong())));
  }

  private Optional<Finding> compaction(PartitionRetention log, PartitionNames names) {
    String what = "%s records that are not compacted yet.".formatted(names.withVerb("has", "have"));
    Settings settings = log.settings();
    return switch (state(log)) {
      case DONE, DUE, UNKNOWN -> Optional.empty();
      case CLEANER_OFF ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_OFF, what)
                  .because("log.cleaner.enable is false on the leader.")
                  .step("Remove that setting, and restart the node."));
      case UNCLEANABLE ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_FAILED, what)
                  .because("Compaction has failed on the leader.")
                  .step("Search the leader's log for 'is not compacted', which has the reason."));
      case MOVING ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_MOVING, what)
                  .because("Compaction pauses while a replica moves to another log directory.")
                  .step("See the moves.", ShellCommand.of("cluster moves")));
      case ACTIVE_SEGMENT ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_ACTIVE_SEGMENT, what)
                  .because("They are in the active segment, which is never compacted.")
                  .details(List.of(activeSegment(log)))
                  .step(
                      "To compact within a set time, also without further writes, set or lower"
                          + " max.compaction.lag.ms."));
      case OPEN_TRANSACTION ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_OPEN_TRANSACTION, what)
                  .because("Compaction stops at the first open transaction.")
                  .step("See the open transactions.", ShellCommand.of("transactions list")));
      case NOT_REPLICATED ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_NOT_REPLICATED, what)
                  .because("Compaction stops at the high watermark, which waits for the ISR."));
      case MIN_COMPACTION_LAG ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_MIN_LAG, what)
                  .because(
                      "They are younger than min.compaction.lag.ms (%s)."
                          .formatted(Times.format(settings.minCompactionLagMs()))));
      case DIRTY_RATIO ->
          Optional.of(
              Finding.of(TopicCause.COMPACTION_DIRTY_RATIO, what)
                  .because(
                      String.format(
                          Locale.ROOT,
                          "The dirty ratio of %s is %.2f. Compaction begins above %s"
                              + " (min.cleanable.dirty.ratio).",
                          id(log),
                          log.compaction().map(Compaction::dirtyRatio).orElse(0.0),
                          settings.minCleanableDirtyRatio()))
                  .step("To compact sooner, lower that setting or max.compaction.lag.ms."));
    };
  }

  private static Compaction.State state(PartitionRetention log) {
    return log.compaction().map(Compaction::state).orElse(Compaction.State.DONE);
  }

  private ShellCommand configSetCommand(Object... assignments) {
    List<Object> arguments = new ArrayList<>(List.of(topic));
    arguments.addAll(List.of(assignments));
    return ShellCommand.of("topics config set", arguments.toArray());
  }

  private <K extends Enum<K>> Iterable<List<PartitionRetention>> largestFirst(
      Function<PartitionRetention, K> key) {
    return partitions.stream()
        .sorted(Comparator.comparingLong(PartitionRetention::bytes).reversed())
        .collect(groupingBy(key, TreeMap::new, toList()))
        .values();
  }

  private PartitionNames names(List<PartitionRetention> logs) {
    return new PartitionNames(
        logs.stream()
            .sorted(Comparator.comparingInt(PartitionRetention::partition))
            .map(this::id)
            .toList());
  }

  private TopicPartition id(PartitionRetention log) {
    return new TopicPartition(topic, log.partition());
  }
}
