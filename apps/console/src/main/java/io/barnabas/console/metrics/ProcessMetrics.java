package io.barnabas.console.metrics;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the process and its JVM, under the names that Prometheus's Java library gives
 * them.
 */
final class ProcessMetrics {
  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double SECOND_MS = TimeUnit.SECONDS.toMillis(1);

  private final ProcessFiles files;
  private final HeapAccount heap;

  ProcessMetrics(ProcessFiles files, HeapAccount heap) {
    this.heap = heap;
    this.files = files;
  }

  /** The processor time that the process has used, in nanoseconds. */
  static long cpuNanos() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getProcessCpuTime()
        : 0;
  }

  void write(MetricText text) throws IOException {
    text.writeSingleSample(
        "process_cpu_seconds_total",
        MetricType.COUNTER,
        "The processor time that the process has used.",
        cpuNanos() / SECOND_NANOS);
    text.writeSingleSample(
        "process_start_time_seconds",
        MetricType.GAUGE,
        "The start of the process, in seconds since 1970.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / SECOND_MS);
    OptionalLong residentBytes = files.residentBytes();
    if (residentBytes.isPresent()) {
      text.writeSingleSample(
          "process_resident_memory_bytes",
          MetricType.GAUGE,
          "The memory of the process.",
          (double) residentBytes.getAsLong());
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      text.writeSingleSample(
          "process_open_fds",
          MetricType.GAUGE,
          "The open files and connections.",
          (double) unix.getOpenFileDescriptorCount());
      text.writeSingleSample(
          "process_max_fds",
          MetricType.GAUGE,
          "The most open files and connections.",
          (double) unix.getMaxFileDescriptorCount());
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      text.writeSingleSample(
          "java_lang_operatingsystem_cpuload",
          MetricType.GAUGE,
          "The share of the machine's processors that is in use.",
          Math.max(0, system.getCpuLoad()));
    }
    text.writeSingleSample(
        "java_lang_operatingsystem_systemloadaverage",
        MetricType.GAUGE,
        "The threads of the whole machine that could run, within the last minute.",
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    writeMemoryMetrics(text);
    writeHeapShareMetrics(text);
    writeThreadMetrics(text);
    writeGcMetrics(text);
  }

  private static void writeMemoryMetrics(MetricText text) throws IOException {
    writeMemoryMetrics(text, "used", "The memory in use, by area.", MemoryUsage::getUsed);
    writeMemoryMetrics(
        text, "committed", "The memory that the JVM has, by area.", MemoryUsage::getCommitted);
    writeMemoryMetrics(
        text, "max", "The most memory that the JVM takes, by area.", MemoryUsage::getMax);
  }

  private static void writeMemoryMetrics(
      MetricText text, String kind, String meaning, ToLongFunction<MemoryUsage> value)
      throws IOException {
    var memory = ManagementFactory.getMemoryMXBean();
    // The second is the older name, which some alert rules read.
    for (String name : List.of("jvm_memory_" + kind + "_bytes", "jvm_memory_bytes_" + kind)) {
      text.begin(name, MetricType.GAUGE, meaning);
      text.sample(Labels.of("area", "heap"), value.applyAsLong(memory.getHeapMemoryUsage()));
      text.sample(Labels.of("area", "nonheap"), value.applyAsLong(memory.getNonHeapMemoryUsage()));
    }
  }

  /**
   * Writes the usage, limit and refusal count of each heap share. Kafka has no equivalent metrics.
   */
  private void writeHeapShareMetrics(MetricText text) throws IOException {
    text.begin("barnabas_heap_share_used_bytes", MetricType.GAUGE, "The estimated heap in use.");
    writeHeapShareMetrics(text, HeapAllowance::usedBytes);
    text.begin(
        "barnabas_heap_share_limit_bytes", MetricType.GAUGE, "The heap that a share may use now.");
    writeHeapShareMetrics(text, HeapAllowance::limitBytes);
    text.begin(
        "barnabas_heap_share_refusals_total",
        MetricType.COUNTER,
        "How often the limit of a share has refused or held up work.");
    writeHeapShareMetrics(text, HeapAllowance::refusals);
  }

  private void writeHeapShareMetrics(MetricText text, ToLongFunction<HeapAllowance> value)
      throws IOException {
    for (HeapAllowance each : heap.all()) {
      text.sample(Labels.of("share", each.share().label()), value.applyAsLong(each));
    }
  }

  private static void writeThreadMetrics(MetricText text) throws IOException {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    text.writeSingleSample(
        "jvm_threads_current",
        MetricType.GAUGE,
        "The system threads. Each connection also has virtual ones.",
        threads.getThreadCount());
    text.writeSingleSample(
        "jvm_threads_daemon",
        MetricType.GAUGE,
        "The daemon threads.",
        threads.getDaemonThreadCount());
    text.writeSingleSample(
        "jvm_threads_peak",
        MetricType.GAUGE,
        "The most system threads at a time.",
        threads.getPeakThreadCount());
    long @Nullable [] deadlocked = threads.findDeadlockedThreads();
    text.writeSingleSample(
        "jvm_threads_deadlocked",
        MetricType.GAUGE,
        "The deadlocked platform threads.",
        deadlocked == null ? 0 : deadlocked.length);
    writeThreadStates(threads, text);
    // The second is the older name.
    for (String name : List.of("jvm_classes_currently_loaded", "jvm_classes_loaded")) {
      text.writeSingleSample(
          name,
          MetricType.GAUGE,
          "The classes in memory.",
          ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
    }
  }

  private static void writeThreadStates(ThreadMXBean threads, MetricText text) throws IOException {
    Map<Thread.State, Integer> counts = new EnumMap<>(Thread.State.class);
    for (ThreadInfo each : threads.getThreadInfo(threads.getAllThreadIds())) {
      // A thread may have ended in between.
      if (each != null) {
        counts.merge(each.getThreadState(), 1, Integer::sum);
      }
    }
    text.begin("jvm_threads_state", MetricType.GAUGE, "The system threads by state.");
    for (Thread.State state : Thread.State.values()) {
      text.sample(Labels.of("state", state.name()), counts.getOrDefault(state, 0).longValue());
    }
  }

  private static void writeGcMetrics(MetricText text) throws IOException {
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    text.begin(
        "jvm_gc_collection_seconds", MetricType.SUMMARY, "The pauses for garbage collection.");
    for (GarbageCollectorMXBean each : collectors) {
      Labels labels = Labels.of("gc", each.getName());
      text.writeSuffixedSample("_count", labels, (double) each.getCollectionCount());
      text.writeSuffixedSample("_sum", labels, each.getCollectionTime() / SECOND_MS);
    }
  }
}
