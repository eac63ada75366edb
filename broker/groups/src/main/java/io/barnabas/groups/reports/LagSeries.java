package io.barnabas.groups.reports;

import io.barnabas.groups.reports.SampledPartition.Owners;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The last hour of one group's lag: the newest samples in full, and one per minute before them.
 *
 * @param samples the samples, oldest first
 * @param beganMs the time of the first sample ever taken, even if it has been dropped
 * @param tracks the partitions that had lag at the last sample, or a recent commit
 * @param owners facts about the group's members at the last sample
 * @param standstills the partitions that {@link Standstills} flagged at the last sample
 */
record LagSeries(
    List<LagSample> samples,
    long beganMs,
    Map<TopicPartition, SampledPartition> tracks,
    Owners owners,
    Map<TopicPartition, Course> standstills) {
  static final LagSeries NONE =
      new LagSeries(List.of(), 0, Map.of(), new Owners(0, OptionalLong.empty()), Map.of());

  private static final long KEPT_MS = 3_600_000;
  private static final long OLD_INTERVAL_MS = 60_000;
  private static final int NEWEST_SAMPLES = 6;
  private static final int SERIES_BYTES = 216;
  private static final int SAMPLE_BYTES = 48;
  private static final int TRACK_BYTES = 208;
  private static final int STANDSTILL_BYTES = 48;

  LagSeries with(LagSample sample, Map<TopicPartition, SampledPartition> tracked, Owners present) {
    List<LagSample> all = new ArrayList<>(samples);
    // The clock may have been set back.
    all.removeIf(each -> each.timeMs() >= sample.timeMs());
    int count = all.size();
    if (count >= 2
        && sample.hasSameProgressAs(all.getLast())
        && sample.hasSameProgressAs(all.get(count - 2))) {
      // While the lag is unchanged, only the first and the latest of the equal samples are kept.
      all.removeLast();
    } else if (count > NEWEST_SAMPLES) {
      int aging = count - NEWEST_SAMPLES;
      if (all.get(aging).timeMs() - all.get(aging - 1).timeMs() < OLD_INTERVAL_MS) {
        all.remove(aging);
      }
    }
    all.add(sample);
    long startMs = sample.timeMs() - KEPT_MS;
    while (all.size() > 1 && all.get(1).timeMs() <= startMs) {
      all.removeFirst();
    }
    LagSample first = all.getFirst();
    if (first.timeMs() < startMs) {
      all.set(0, new LagSample(startMs, first.lag(), first.committed(), first.partitions()));
    }
    long firstMs = samples.isEmpty() ? sample.timeMs() : beganMs;
    return new LagSeries(List.copyOf(all), firstMs, Map.copyOf(tracked), present, standstills);
  }

  LagSeries with(Map<TopicPartition, Course> found) {
    return new LagSeries(samples, beganMs, tracks, owners, found);
  }

  /** Returns the backlog of each partition in which the group had lag at the last sample. */
  Map<TopicPartition, Backlog> backlogs() {
    Map<TopicPartition, Backlog> all = new HashMap<>();
    tracks.forEach((id, track) -> track.backlog(owners).ifPresent(it -> all.put(id, it)));
    standstills.forEach((id, course) -> all.computeIfPresent(id, (_, it) -> it.with(course)));
    return all;
  }

  /** Returns the group's total lag in records at the last sample, or 0 if there is no sample. */
  long lag() {
    return samples.isEmpty() ? 0 : samples.getLast().lag();
  }

  /** An upper estimate of the heap that the series takes. */
  long heapBytes(String group) {
    return SERIES_BYTES
        + HeapShare.bytesOf(group)
        + (long) SAMPLE_BYTES * samples.size()
        + (long) TRACK_BYTES * tracks.size()
        + (long) STANDSTILL_BYTES * standstills.size();
  }
}
