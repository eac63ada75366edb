package io.barnabas.bench.meter;

import io.barnabas.harness.Commands;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Counts what a load costs the brokers and their disk. It counts until a {@code sync} after the
 * load has ended, so a broker that leaves its writes to the kernel is charged for them. Linux only.
 */
public record Meter(List<Long> pids, Path directory) {
  /** A kernel thread's parent is process 2. */
  private static final Pattern KERNEL_THREAD = Pattern.compile("\\) . 2 ");

  private static final Pattern COMPILER_THREAD = Pattern.compile("\\(C[12] CompilerThre");

  /** Fields of a block device's {@code stat} file. */
  private static final int SECTORS_READ = 2;

  private static final int SECTORS_WRITTEN = 6;
  private static final int BUSY_MS = 9;
  private static final int FLUSHES = 15;

  /** What a load returned, and how long the disk and the kernel had to work for it. */
  public record Metered<T>(T outcome, double diskSeconds, double lateWritebackCpuSeconds) {}

  /** The CPU seconds of threads so far, by their folders in {@code /proc}. */
  public record Threads(Map<Path, Double> seconds) {
    /** The threads that have ended meanwhile do not count. */
    public double since(Threads before) {
      return seconds.entrySet().stream()
          .mapToDouble(each -> each.getValue() - before.seconds.getOrDefault(each.getKey(), 0.0))
          .sum();
    }
  }

  /** Carries out a load, and notes its costs for each byte of record values. */
  public <T> Metered<T> run(
      Figures figures, String load, Callable<T> action, ToLongFunction<T> valueBytes)
      throws Exception {
    sync();
    try (FsyncCounter fsyncs = new FsyncCounter(pids)) {
      long[] diskBefore = disk();
      Threads kernelBefore = kernelThreads();
      Threads compilersBefore = compilers();
      double brokersBefore = cpuSeconds();
      double stolenBefore = ProcessUsage.stolenSeconds();
      long clientBeforeNanos = ProcessClock.cpuNanos(ProcessHandle.current().pid());
      long beganNanos = System.nanoTime();
      T outcome = action.call();
      double nanos = (double) (System.nanoTime() - beganNanos);
      long clientNanos = ProcessClock.cpuNanos(ProcessHandle.current().pid()) - clientBeforeNanos;
      double stolen = ProcessUsage.stolenSeconds() - stolenBefore;
      double residentMiB = residentMiB();
      Threads kernelAtEnd = kernelThreads();
      sync();
      long[] disk = disk();
      Threads kernel = kernelThreads();
      double brokers = cpuSeconds() - brokersBefore;
      double bytes = (double) valueBytes.applyAsLong(outcome);
      Figures costs = (figure, value) -> figures.add(load + ": " + figure, value);
      costs.add("CPU with writeback, s/GB", (brokers + kernel.since(kernelBefore)) * 1e9 / bytes);
      costs.add("broker CPU s/GB", brokers * 1e9 / bytes);
      costs.add("JIT, % of broker CPU", 100 * compilers().since(compilersBefore) / brokers);
      costs.add("this JVM's clients, % of a processor", 100 * (double) clientNanos / nanos);
      costs.add("taken by the machine's host, % of a processor", 100 * stolen * 1e9 / nanos);
      costs.add("RSS, MiB", residentMiB);
      Arrays.setAll(disk, i -> disk[i] - diskBefore[i]);
      costs.add("disk bytes per byte", 512 * (double) disk[SECTORS_WRITTEN] / bytes);
      costs.add("read from the disk, MB/s", 512e3 * (double) disk[SECTORS_READ] / nanos);
      costs.add("disk flushes per MB", 1e6 * (double) disk[FLUSHES] / bytes);
      fsyncs.finish().ifPresent(count -> costs.add("fsyncs per MB", 1e6 * (double) count / bytes));
      return new Metered<>(outcome, (double) disk[BUSY_MS] / 1e3, kernel.since(kernelAtEnd));
    }
  }

  public void sync() throws IOException, InterruptedException {
    Commands.run(List.of("sync", "--file-system", directory.toString()));
  }

  /** User and system time of the brokers so far. */
  public double cpuSeconds() throws IOException {
    long nanos = 0;
    for (long pid : pids) {
      nanos += ProcessClock.cpuNanos(pid);
    }
    return (double) nanos / 1e9;
  }

  public double residentMiB() throws IOException {
    double sum = 0;
    for (long pid : pids) {
      sum += ProcessUsage.of(pid).residentMiB();
    }
    return sum;
  }

  /** The threads of the brokers' JIT compilers. */
  public Threads compilers() throws IOException {
    return threads(pids.stream().map(pid -> "/proc/" + pid + "/task").toList(), COMPILER_THREAD);
  }

  private static Threads kernelThreads() throws IOException {
    return threads(List.of("/proc"), KERNEL_THREAD);
  }

  private static Threads threads(List<String> folders, Pattern wanted) throws IOException {
    Map<Path, Double> seconds = new HashMap<>();
    for (String folder : folders) {
      try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of(folder), "[0-9]*")) {
        for (Path thread : all) {
          try {
            String stat = Files.readString(thread.resolve("stat"));
            if (wanted.matcher(stat).find()) {
              seconds.put(thread, ProcessUsage.cpuSecondsIn(stat));
            }
          } catch (IOException e) {
            // The thread has ended since the folder was listed.
          }
        }
      }
    }
    return new Threads(seconds);
  }

  private long[] disk() throws IOException {
    long device = (Long) Files.getAttribute(directory, "unix:dev");
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Path stat = Path.of("/sys/dev/block/%s:%s/stat".formatted((device >> 8) & 0xfff, minor));
    if (!Files.exists(stat)) {
      throw new IOException(directory + " must be on a block device, whose writes can be counted.");
    }
    return Arrays.stream(Files.readString(stat).strip().split(" +", -1))
        .mapToLong(Long::parseLong)
        .toArray();
  }
}
