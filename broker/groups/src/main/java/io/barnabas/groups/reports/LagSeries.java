package io.barnabas.groups.reports;

import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The last hour of one group's lag: its newest samples, and one of each minute before them.
 *
 * @param samples oldest first
 * @param backlogs the partitions that were behind at the last sample
 */
record LagSeries(List<LagSample> samples, Map<TopicPartition, Backlog> backlogs) {
  static final LagSeries NONE = new LagSeries(List.of(), Map.of());

  private static final long KEPT_MS = 3_600_000;
  private static final long OLD_INTERVAL_MS = 60_000;
  private static final int NEWEST_SAMPLES = 6;
  private static final int SERIES_BYTES = 160;
  private static final int SAMPLE_BYTES = 48;
  private static final int BACKLOG_BYTES = 112;

  LagSeries with(LagSample sample, Map<TopicPartition, Backlog> behind) {
    List<LagSample> all = new ArrayList<>(samples);
    // The clock may have been set back.
    all.removeIf(each -> each.timeMs() >= sample.timeMs());
    int count = all.size();
    if (count >= 2 && sample.isLike(all.getLast()) && sample.isLike(all.get(count - 2))) {
      // An idle group needs only the two ends of its pause.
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
    return new LagSeries(List.copyOf(all), Map.copyOf(behind));
  }

  /** A partition's backlog at the next sample. Older rates fade by half with each sample. */
  Backlog backlog(TopicPartition id, long offset, long end, long nowMs) {
    Backlog last = backlogs.get(id);
    if (last == null || offset < last.offset() || nowMs <= samples.getLast().timeMs()) {
      return new Backlog(offset, nowMs, end, 0, 0);
    }
    double seconds = (nowMs - samples.getLast().timeMs()) / 1000.0;
    double weight = last.producedPerSecond() + last.consumedPerSecond() == 0 ? 1 : 0.5;
    return new Backlog(
        offset,
        offset == last.offset() ? last.sinceMs() : nowMs,
        end,
        weight * Math.max(0, end - last.end()) / seconds + (1 - weight) * last.producedPerSecond(),
        weight * (offset - last.offset()) / seconds + (1 - weight) * last.consumedPerSecond());
  }

  /** An upper estimate of the heap that the series takes. */
  long heapBytes(String group) {
    return SERIES_BYTES
        + HeapShare.bytesOf(group)
        + (long) SAMPLE_BYTES * samples.size()
        + (long) BACKLOG_BYTES * backlogs.size();
  }
}
