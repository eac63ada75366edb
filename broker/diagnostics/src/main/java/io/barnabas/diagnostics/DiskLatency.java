package io.barnabas.diagnostics;

import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.reports.node.DiskLatencyQuery;
import io.barnabas.reports.node.DiskLatencyReport;
import io.barnabas.world.DiskFile;
import io.barnabas.world.RecentPeak;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's disk latency to a broker with a slow disk, which uses it to decide whether
 * this node would be a faster leader. An idle disk has no recent measurements, so each report first
 * times an fsync of a new file, the slowest call that a log makes. Thread-safe.
 */
final class DiskLatency {
  private static final Logger LOG = LoggerFactory.getLogger(DiskLatency.class);

  private static final String PROBE_FILE = "fsync-probe.tmp";

  private final World world;
  private final LogDirectories directories;
  private final RecentPeak probes = new RecentPeak();
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The latest fsync probe, which all queries that arrive while it runs share. Guarded by the lock.
   */
  private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(false);

  DiskLatency(World world, LogDirectories directories) {
    this.world = world;
    this.directories = directories;
  }

  Operation operation() {
    return Operation.async(
        DiskLatencyQuery.class, OperationAcl.NODES, (_, _) -> probe().thenApply(this::report));
  }

  /**
   * Starts a timed fsync in each online data directory, unless such a probe is already running.
   * Completes with whether any directory could be written.
   */
  private CompletableFuture<Boolean> probe() {
    lock.lock();
    try {
      if (probe.isDone()) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        world
            .threads()
            .startPlatform(
                "barnabas-fsync-probe",
                () ->
                    begun.complete(
                        onlineDirectories().stream().filter(this::isWritable).count() > 0));
        probe = begun;
      }
      return probe;
    } finally {
      lock.unlock();
    }
  }

  private boolean isWritable(LogDirectory directory) {
    Path path = directory.path().resolve(PROBE_FILE);
    long beganNanos = world.clock().nanoTime();
    try {
      try (DiskFile file = world.disk().openForAppend(path)) {
        file.append(ByteBuffer.allocate(1));
        file.fsync();
      } finally {
        world.disk().delete(path);
      }
      return true;
    } catch (IOException e) {
      // The logs' own writes find and report a disk that is full or has failed.
      LOG.debug("{} could not be written", path, e);
      return false;
    } finally {
      long now = world.clock().nanoTime();
      probes.add(now - beganNanos, now);
    }
  }

  private DiskLatencyReport report(boolean isWritable) {
    if (!isWritable) {
      throw Errors.KAFKA_STORAGE_ERROR.exception("No log directory can be written.");
    }
    long nanos =
        onlineDirectories().stream()
            .mapToLong(LogDirectory::slowestDiskCallNanos)
            .reduce(probes.nanos(world.clock().nanoTime()), Math::max);
    return new DiskLatencyReport(TimeUnit.NANOSECONDS.toMillis(nanos));
  }

  private List<LogDirectory> onlineDirectories() {
    return directories.all().stream().filter(each -> each.failure().isEmpty()).toList();
  }
}
