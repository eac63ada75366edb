package io.barnabas.world.simulated.seeds;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Locale;
import java.util.function.LongConsumer;

/** Many seeds one after the other, for long runs without a test around them. */
public final class SeedRange {
  private static final int BETWEEN_LINES = 50;
  private static final double MILLISECOND_NANOS = 1_000_000;

  private final long first;
  private final long end;

  /**
   * All seeds from one on.
   *
   * @param args the first seed, and how many, as on a command line; more are left alone
   */
  public SeedRange(String[] args) {
    first = Long.parseLong(args[0]);
    end = first + Long.parseLong(args[1]);
  }

  /**
   * Runs them all, also after some that fail.
   *
   * @param run of one seed; an AssertionError names the failure
   * @param out gets the progress and the failures
   */
  public void run(LongConsumer run, PrintStream out) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long from = first;
    long cpuNanos = threads.getCurrentThreadCpuTime();
    int failed = 0;
    for (long seed = first; seed < end; seed++) {
      try {
        run.accept(seed);
      } catch (AssertionError e) {
        failed++;
        out.println("FAILED " + e.getMessage());
      }
      if (seed + 1 == end || (seed + 1) % BETWEEN_LINES == 0) {
        long now = threads.getCurrentThreadCpuTime();
        out.printf(
            Locale.ROOT,
            "seeds %s to %s done, %.1f ms CPU each, %s failed so far%n",
            from,
            seed,
            (now - cpuNanos) / MILLISECOND_NANOS / (seed + 1 - from),
            failed);
        from = seed + 1;
        cpuNanos = now;
      }
    }
  }
}
