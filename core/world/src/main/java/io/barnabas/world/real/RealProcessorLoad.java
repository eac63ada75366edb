package io.barnabas.world.real;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * How busy the machine's processors are, by Linux's counters. A caller reads them anew when they
 * are outdated, so an idle node never does. The JDK's own figure would load all of JMX.
 * Thread-safe.
 */
final class RealProcessorLoad {
  /** The counters have a hundred ticks per processor and second. */
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int MAX_LINE_BYTES = 256;

  /**
   * User, nice, system, idle, iowait, irq, softirq and steal. Later columns repeat some of these.
   */
  private static final int COLUMNS = 8;

  /** Nice, idle and iowait. A process with a lower priority gives way to the node. */
  private static final Set<Integer> AVAILABLE_COLUMNS = Set.of(1, 3, 4);

  private record Ticks(long busy, long all) {
    static final Ticks UNKNOWN = new Ticks(0, 0);
  }

  private final Path counters;
  private final ReentrantLock reading = new ReentrantLock();

  // Written under the lock.
  private Ticks last = Ticks.UNKNOWN;
  private volatile long dueNanos;
  private volatile double load;

  RealProcessorLoad(Path counters, long nowNanos) {
    this.counters = counters;
    dueNanos = nowNanos;
  }

  /** The load between the last two readings, from 0 to 1; 0 if there are none. */
  double at(long nowNanos) {
    if (nowNanos - dueNanos >= 0 && reading.tryLock()) {
      try {
        if (nowNanos - dueNanos >= 0) {
          dueNanos = nowNanos + INTERVAL_NANOS;
          take(read());
        }
      } finally {
        reading.unlock();
      }
    }
    return load;
  }

  private void take(Ticks now) {
    long all = now.all - last.all;
    load = last.all > 0 && all > 0 ? Math.clamp((now.busy - last.busy) / (double) all, 0, 1) : 0;
    last = now;
  }

  private Ticks read() {
    try (InputStream in = Files.newInputStream(counters)) {
      return parse(new String(in.readNBytes(MAX_LINE_BYTES), StandardCharsets.US_ASCII));
    } catch (IOException | NumberFormatException _) {
      // Another operating system, or no file descriptor is free. The load only tunes batching.
      return Ticks.UNKNOWN;
    }
  }

  private static Ticks parse(String text) {
    StringTokenizer words = new StringTokenizer(text);
    if (words.countTokens() <= COLUMNS || !words.nextToken().equals("cpu")) {
      return Ticks.UNKNOWN;
    }
    long busy = 0;
    long all = 0;
    for (int column = 0; column < COLUMNS; column++) {
      long ticks = Long.parseLong(words.nextToken());
      all += ticks;
      busy += AVAILABLE_COLUMNS.contains(column) ? 0 : ticks;
    }
    return new Ticks(busy, all);
  }
}
