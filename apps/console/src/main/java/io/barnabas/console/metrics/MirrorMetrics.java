package io.barnabas.console.metrics;

import io.barnabas.metadata.MirrorStatus;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Kind;
import io.barnabas.reports.mirror.MirrorsReport.Led;
import io.barnabas.reports.mirror.MirrorsReport.MirrorState;
import io.barnabas.reports.mirror.MirrorsReport.Note;
import io.barnabas.reports.mirror.MirrorsReport.TopicState;
import java.io.IOException;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The metrics of mirrors. Leaders report the lag, and the active controller the state. */
final class MirrorMetrics {
  private static final String PREFIX = "barnabas_mirror_";

  private static final List<String> DIFFERENCES =
      List.of(
          MirrorStatus.NOT_COPIED,
          MirrorStatus.KEEPS_OTHER_RECORDS,
          MirrorStatus.MAY_KEEP_DELETED_KEYS);

  private record Gauge<T>(String name, String meaning, ToDoubleFunction<T> value) {}

  private static final List<Gauge<Led>> OF_LEADERS =
      List.of(
          new Gauge<>(
              "lag_records", "Offsets that only the source has.", it -> (double) it.lagRecords()),
          new Gauge<>("lag_seconds", "Greatest lag of a partition.", it -> it.lagMs() / 1e3),
          new Gauge<>("failing_partitions", "Partitions whose last fetch failed.", Led::failing));

  private MirrorMetrics() {}

  static void write(MirrorsReport report, boolean isActiveController, MetricText text)
      throws IOException {
    if (report.mirrors().isEmpty()) {
      return;
    }
    for (Gauge<Led> gauge : OF_LEADERS) {
      text.begin(PREFIX + gauge.name(), MetricType.GAUGE, gauge.meaning());
      for (TopicState topic : report.topics()) {
        if (topic.led().measured() + topic.led().failing() > 0) {
          text.sample(
              Labels.of("mirror", topic.mirror()).andTopic(topic.name()),
              gauge.value().applyAsDouble(topic.led()));
        }
      }
    }
    if (isActiveController) {
      for (Gauge<MirrorState> gauge : activeControllerGauges(report.topics())) {
        text.begin(PREFIX + gauge.name(), MetricType.GAUGE, gauge.meaning());
        for (MirrorState mirror : report.mirrors()) {
          text.sample(Labels.of("mirror", mirror.name()), gauge.value().applyAsDouble(mirror));
        }
      }
    }
  }

  private static List<Gauge<MirrorState>> activeControllerGauges(List<TopicState> topics) {
    return List.of(
        new Gauge<>("paused", "1 while the mirror is paused.", it -> it.isPaused() ? 1 : 0),
        new Gauge<>(
            "source_failing", "1 while the source is unusable.", it -> has(it, Kind.SOURCE)),
        new Gauge<>(
            "late_writes",
            "1 if the source has records that a promoted topic lacks.",
            it -> has(it, Kind.LATE_WRITE)),
        new Gauge<>(
            "differing_topics",
            "Selected topics without a copy, or whose copy keeps other records than the source.",
            MirrorMetrics::countDifferingTopics),
        new Gauge<>(
            "topics_with_gaps",
            "Topics whose copy has skipped records that the source had deleted.",
            MirrorMetrics::countTopicsWithGaps),
        new Gauge<>(
            "stopped_partitions",
            "Partitions that are no longer copied.",
            it -> countStoppedPartitions(it, topics)));
  }

  private static int has(MirrorState mirror, Kind kind) {
    return mirror.notes().stream().anyMatch(note -> note.kind() == kind) ? 1 : 0;
  }

  private static int countDifferingTopics(MirrorState mirror) {
    return (int)
        mirror.notes().stream()
            .filter(note -> DIFFERENCES.stream().anyMatch(note.sentence()::startsWith))
            .map(Note::subject)
            .distinct()
            .count();
  }

  private static int countTopicsWithGaps(MirrorState mirror) {
    return (int)
        mirror.notes().stream()
            .filter(note -> note.sentence().startsWith(MirrorStatus.HAS_GAPS))
            .count();
  }

  private static int countStoppedPartitions(MirrorState mirror, List<TopicState> topics) {
    return topics.stream()
        .filter(topic -> topic.mirror().equals(mirror.name()))
        .mapToInt(TopicState::stoppedPartitions)
        .sum();
  }
}
