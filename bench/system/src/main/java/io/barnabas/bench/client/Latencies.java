package io.barnabas.bench.client;

import io.barnabas.bench.meter.Figures;
import java.util.Arrays;
import java.util.List;

/** Latencies of a known number of events, written by any one thread. */
public final class Latencies {
  private static final int FIRST_EVENTS = 1_024;

  private final int mostEvents;
  private long[] nanos;
  private int count;

  public Latencies(int events) {
    this(events, events);
  }

  private Latencies(int mostEvents, int capacity) {
    this.mostEvents = mostEvents;
    nanos = new long[capacity];
  }

  /** For one of many clients, which may have far fewer events than so many. */
  static Latencies growing(int mostEvents) {
    return new Latencies(mostEvents, Math.min(mostEvents, FIRST_EVENTS));
  }

  /** Those of several producers. */
  public static Latencies together(List<Latencies> all) {
    Latencies together = new Latencies(all.stream().mapToInt(Latencies::count).sum());
    for (Latencies one : all) {
      System.arraycopy(one.nanos, 0, together.nanos, together.count, one.count);
      together.count += one.count;
    }
    return together;
  }

  /** Notes one; those above the known number are left out. */
  public void add(long latencyNanos) {
    if (count == nanos.length && count < mostEvents) {
      nanos = Arrays.copyOf(nanos, Math.min(mostEvents, 2 * count));
    }
    if (count < nanos.length) {
      nanos[count++] = latencyNanos;
    }
  }

  int count() {
    return count;
  }

  /** The greatest latency, without the first events. */
  public long longestNanos(int warmUp) {
    return Arrays.stream(nanos, warmUp, count).max().orElseThrow();
  }

  /** Notes percentiles in ms, without the first events. */
  public void report(Figures figures, String figure, int warmUp) {
    long[] sorted = Arrays.copyOfRange(nanos, warmUp, count);
    Arrays.sort(sorted);
    for (double percentile : new double[] {50, 99, 99.9}) {
      int index = (int) Math.ceil(sorted.length * percentile / 100) - 1;
      String name = percentile == 99.9 ? "p99.9" : "p" + (int) percentile;
      figures.add(figure + ": " + name + ", ms", sorted[Math.max(0, index)] / 1e6);
    }
  }
}
