package io.barnabas.bench.client;

import io.barnabas.bench.meter.Figures;
import java.util.Arrays;

/** Latencies of a known number of events, which several threads may add. */
public final class Latencies {
  private final long[] nanos;
  private int count;

  public Latencies(int events) {
    nanos = new long[events];
  }

  /** Notes one; those above the known number are left out. */
  public synchronized void add(long latencyNanos) {
    if (count < nanos.length) {
      nanos[count++] = latencyNanos;
    }
  }

  /** The greatest latency, without the first events. */
  public long longestNanos(int warmUp) {
    return Arrays.stream(nanos, warmUp, count).max().orElseThrow();
  }

  /** Notes percentiles in ms, without the first events, if there are any. */
  public void report(Figures figures, String figure, int warmUp) {
    if (count == 0) {
      return;
    }
    long[] sorted = Arrays.copyOfRange(nanos, warmUp, count);
    Arrays.sort(sorted);
    for (double percentile : new double[] {50, 99, 99.9}) {
      int index = (int) Math.ceil(sorted.length * percentile / 100) - 1;
      String name = percentile == 99.9 ? "p99.9" : "p" + (int) percentile;
      figures.add(figure + ": " + name + ", ms", sorted[Math.max(0, index)] / 1e6);
    }
  }
}
