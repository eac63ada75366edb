package io.barnabas.diagnostics;

import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.TrafficCounters.Kind;
import io.barnabas.reports.node.Rates;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rates of the topics on this node, since the oldest of a few readings. Thread-safe. */
final class RecentTraffic {
  private static final int READINGS = 3;

  private record Totals(long recordsIn, long bytesIn, long bytesOut) {
    static final Totals NONE = new Totals(0, 0, 0);
  }

  private record Reading(long atNanos, Map<String, Totals> byTopic) {}

  private final Clock clock;
  private final TrafficCounters counters;

  /** The last few readings of the topics' traffic counters, oldest first. */
  private volatile List<Reading> readings;

  RecentTraffic(Clock clock, TrafficCounters counters) {
    this.clock = clock;
    this.counters = counters;
    readings = List.of(new Reading(clock.nanoTime(), Map.of()));
  }

  /**
   * Records a reading of the traffic counters and drops the oldest. Called only by the sampling
   * thread.
   */
  void sample() {
    List<Reading> kept = new ArrayList<>(readings);
    Reading now = read();
    // If nothing has changed, reuse the previous map, so that an idle node does not keep several
    // equal ones.
    Map<String, Totals> last = kept.getLast().byTopic();
    kept.add(now.byTopic().equals(last) ? new Reading(now.atNanos(), last) : now);
    readings = List.copyOf(kept.subList(Math.max(0, kept.size() - READINGS), kept.size()));
  }

  private Reading read() {
    Map<String, Totals> byTopic = new HashMap<>();
    counters.forEachTopic((topic, numbers) ->
        byTopic.put(
            topic,
            new Totals(
                numbers[Kind.RECORDS_IN.index()],
                numbers[Kind.BYTES_IN.index()],
                numbers[Kind.BYTES_OUT.index()])));
    return new Reading(clock.nanoTime(), byTopic);
  }

  /**
   * Returns the rates since the oldest reading by topic name, only for topics that have had traffic
   * in that time.
   */
  Map<String, Rates> byTopic() {
    Reading before = readings.getFirst();
    Reading now = read();
    long nanos = now.atNanos() - before.atNanos();
    Map<String, Rates> rates = new HashMap<>();
    now.byTopic()
        .forEach((topic, totals) -> {
          Totals earlier = before.byTopic().getOrDefault(topic, Totals.NONE);
          if (!totals.equals(earlier)) {
            rates.put(
                topic,
                new Rates(
                    rate(totals.recordsIn(), earlier.recordsIn(), nanos),
                    rate(totals.bytesIn(), earlier.bytesIn(), nanos),
                    rate(totals.bytesOut(), earlier.bytesOut(), nanos)));
          }
        });
    return rates;
  }

  /**
   * Returns the per-second rate between two values of a counter. A counter that has decreased is
   * assumed to have restarted at zero, as when a topic is deleted and created again.
   */
  private static double rate(long now, long before, long nanos) {
    return Rounding.perSecond(now >= before ? now - before : now, nanos);
  }
}
