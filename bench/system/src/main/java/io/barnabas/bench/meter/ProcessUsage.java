package io.barnabas.bench.meter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the kernel accounts to a process so far; Linux only.
 *
 * @param cpuSeconds user and system time
 * @param residentMiB memory resident now
 */
public record ProcessUsage(double cpuSeconds, double residentMiB) {

  private static final double TICKS_PER_SECOND = 100;
  private static final int USER_TICKS_AFTER_NAME = 11;
  private static final int CHILD_TICKS_AFTER_NAME = 13;

  private static final int STOLEN_FIELD = 8;

  /** User and system time of several processes together, seconds. */
  public static double cpuSeconds(List<Long> pids) throws IOException {
    double sum = 0;
    for (long pid : pids) {
      sum += of(pid).cpuSeconds();
    }
    return sum;
  }

  /** The time for which a virtual machine's host has kept processors from working, seconds. */
  public static double stolenSeconds() throws IOException {
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
    return Long.parseLong(fields[STOLEN_FIELD]) / TICKS_PER_SECOND;
  }

  /** How many files, sockets and the like a process has open. */
  public static int openFiles(long pid) throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
      return (int) open.count();
    }
  }

  /** User and system time of the children of this process that have ended, seconds. */
  public static double cpuSecondsOfEndedChildren() throws IOException {
    return secondsAt(CHILD_TICKS_AFTER_NAME, Files.readString(Path.of("/proc/self/stat")));
  }

  /** The user and system time in the {@code stat} file of a process or thread. */
  static double cpuSecondsIn(String stat) {
    return secondsAt(USER_TICKS_AFTER_NAME, stat);
  }

  private static double secondsAt(int userField, String stat) {
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[userField]) + Long.parseLong(fields[userField + 1]))
        / TICKS_PER_SECOND;
  }

  public static ProcessUsage of(long pid) throws IOException {
    Path folder = Path.of("/proc", Long.toString(pid));
    double cpuSeconds = cpuSecondsIn(Files.readString(folder.resolve("stat")));
    long residentKiB =
        Files.readAllLines(folder.resolve("status")).stream()
            .filter(line -> line.startsWith("VmRSS:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
            .findFirst()
            .orElse(0);
    return new ProcessUsage(cpuSeconds, residentKiB / 1024.0);
  }
}
