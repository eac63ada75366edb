package io.barnabas.bench.meter;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.TimeUnit;

/**
 * The processor time of another process, in nanoseconds. The files in /proc are of no use for short
 * loads: they count the process in steps of 10 ms, and forget each thread that has ended. For Linux
 * with 64 bits.
 */
public final class ProcessClock {
  private static final MethodHandle CLOCK_OF_PROCESS = function("clock_getcpuclockid");
  private static final MethodHandle TIME_OF_CLOCK = function("clock_gettime");

  private ProcessClock() {}

  /** User and system time so far. */
  public static long cpuNanos(long pid) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment clock = arena.allocate(JAVA_INT);
      MemorySegment time = arena.allocate(JAVA_LONG, 2);
      if (call(CLOCK_OF_PROCESS, Math.toIntExact(pid), clock) != 0
          || call(TIME_OF_CLOCK, clock.get(JAVA_INT, 0), time) != 0) {
        throw new IOException("the system tells no processor time of process " + pid);
      }
      return TimeUnit.SECONDS.toNanos(time.getAtIndex(JAVA_LONG, 0))
          + time.getAtIndex(JAVA_LONG, 1);
    }
  }

  private static int call(MethodHandle function, int argument, MemorySegment result) {
    try {
      return (int) function.invokeExact(argument, result);
    } catch (Throwable e) {
      throw new IllegalStateException("A call of the C library failed", e);
    }
  }

  @SuppressWarnings("restricted") // bench/run enables native access.
  private static MethodHandle function(String name) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
  }
}
