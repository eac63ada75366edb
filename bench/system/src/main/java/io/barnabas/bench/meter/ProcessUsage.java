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

  /** User, nice, system, interrupts and soft interrupts. */
  private static final List<Integer> BUSY_FIELDS = List.of(1, 2, 3, 6, 7);

  private static final int STOLEN_FIELD = 8;

  /** User and system time of several processes together, seconds. */
  public static double cpuSeconds(List<Long> pids) throws IOException {
    double sum = 0;
    for (long pid : pids) {
      sum += of(pid).cpuSeconds();
    }
    return sum;
  }

  /** The time for which all processors have worked, also for the kernel's own threads, seconds. */
  public static double machineCpuSeconds() throws IOException {
    return machineSeconds(BUSY_FIELDS);
  }

  /** The time for which a virtual machine's host has kept processors from working, seconds. */
  public static double stolenSeconds() throws IOException {
    return machineSeconds(List.of(STOLEN_FIELD));
  }

  private static double machineSeconds(List<Integer> wanted) throws IOException {
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
    return wanted.stream().mapToLong(at -> Long.parseLong(fields[at])).sum() / TICKS_PER_SECOND;
  }

  /** How many files, sockets and the like a process has open. */
  public static int openFiles(long pid) throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
      return (int) open.count();
    }
  }

  public static ProcessUsage of(long pid) throws IOException {
    Path folder = Path.of("/proc", Long.toString(pid));
    String stat = Files.readString(folder.resolve("stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    long ticks =
        Long.parseLong(fields[USER_TICKS_AFTER_NAME])
            + Long.parseLong(fields[USER_TICKS_AFTER_NAME + 1]);
    long residentKiB =
        Files.readAllLines(folder.resolve("status")).stream()
            .filter(line -> line.startsWith("VmRSS:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
            .findFirst()
            .orElse(0);
    return new ProcessUsage(ticks / TICKS_PER_SECOND, residentKiB / 1024.0);
  }
}
