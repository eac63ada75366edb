package io.barnabas.control;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.Flapping;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.metadata.partition.RestorePreferredLeaders;
import io.barnabas.metadata.partition.RestorePreferredLeaders.Candidate;
import io.barnabas.reports.events.EventKind;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.TaskStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.NotControllerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the leadership of partitions back to their preferred replicas while this node's controller
 * is active. A partition must have been unchanged for some seconds with the preferred replica in
 * its ISR, and for longer if that replica's broker has failed repeatedly. Runs on its own thread.
 */
public final class PreferredLeaders implements AutoCloseable {
  /**
   * The maximum number of partitions whose leader changes in one command, so that not all clients
   * have to find new leaders at once.
   */
  private static final int BATCH_PARTITIONS = 100;

  private static final Logger LOG = LoggerFactory.getLogger(PreferredLeaders.class);

  private static final long MIN_UNCHANGED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Each recent failure of a broker after its first multiplies by this factor the wait before the
   * broker gets its leaderships back.
   */
  private static final int FLAPPING_FACTOR = 4;

  private static final long BATCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The interval between scans for partitions that their preferred replica does not lead. A scan
   * visits all partitions, so it is too costly to run after each metadata change.
   */
  private static final long SCAN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long COMMIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final World world;
  private final Controller controller;
  private final long maxWaitNanos;
  private final Signal signal;
  private final RareLog complaints;
  private final WorldThread thread;

  // Only the election thread uses the following fields.
  private Map<Candidate, Long> unchangedSinceNanos = Map.of();
  private long scannedVersion = -1;

  /**
   * Starts the thread that elects preferred leaders.
   *
   * @param maxWait the upper limit of the time for which a partition must be unchanged first
   */
  public PreferredLeaders(World world, Controller controller, Duration maxWait) {
    this.world = world;
    this.controller = controller;
    maxWaitNanos = TimeUnit.NANOSECONDS.convert(maxWait);
    signal = new Signal(world);
    complaints = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(5), 1);
    thread = world.threads().startPlatform("barnabas-preferred-leaders", this::run);
  }

  private void run() {
    while (signal.sleepUnlessClosed(SCAN_NANOS)) {
      if (controller.isActive()) {
        scanForCandidates(controller.image());
        electPreferredLeaders(dueCandidates());
      } else {
        unchangedSinceNanos = Map.of();
        scannedVersion = -1;
        status().markNotDue("");
      }
    }
  }

  private void scanForCandidates(ClusterImage image) {
    if (image.version() == scannedVersion) {
      return;
    }
    scannedVersion = image.version();
    long now = world.clock().nanoTime();
    Map<Candidate, Long> found = new LinkedHashMap<>();
    for (Candidate each : RestorePreferredLeaders.candidatesIn(image)) {
      found.put(each, unchangedSinceNanos.getOrDefault(each, now));
    }
    unchangedSinceNanos = found;
  }

  private List<Candidate> dueCandidates() {
    if (unchangedSinceNanos.isEmpty()) {
      status().succeeded();
      return List.of();
    }
    Map<Integer, Long> waitsNanos = waitsOfFailedBrokersNanos();
    long now = world.clock().nanoTime();
    return unchangedSinceNanos.entrySet().stream()
        .filter(each ->
            now - each.getValue()
                >= waitsNanos.getOrDefault(each.getKey().preferred(), waitNanos(0)))
        .map(Map.Entry::getKey)
        .toList();
  }

  private Map<Integer, Long> waitsOfFailedBrokersNanos() {
    long sinceMs = world.clock().wallTimeMillis() - Flapping.WINDOW_MS;
    return controller
        .history()
        .nodeEvents()
        .map(StoredEvent::event)
        .filter(event -> event.timeMs() >= sinceMs)
        .collect(
            Collectors.groupingBy(
                ClusterEvent::node,
                Collectors.collectingAndThen(
                    Collectors.toList(), events -> waitNanos(countFailures(events)))));
  }

  /**
   * Counts a broker's failures among its events. Hung disks are counted separately, because a
   * broker with a hung disk is not fenced if it has the only replica of a partition.
   */
  private static long countFailures(List<ClusterEvent> events) {
    return Flapping.failures(events, it -> it.kind().name(), it -> it.cause().type().name()).size()
        + events.stream()
            .filter(it -> it.kind() == EventKind.DISK_IMPAIRED)
            .filter(it -> it.cause().type() == Cause.Type.DISK_HUNG)
            .count();
  }

  private long waitNanos(long failures) {
    double nanos = MIN_UNCHANGED_NANOS * Math.pow(FLAPPING_FACTOR, Math.max(0, failures - 1.0));
    return Math.min((long) nanos, maxWaitNanos);
  }

  private void electPreferredLeaders(List<Candidate> due) {
    int elected = 0;
    for (int from = 0; from < due.size() && !signal.isClosed(); from += BATCH_PARTITIONS) {
      List<Candidate> batch = due.subList(from, Math.min(from + BATCH_PARTITIONS, due.size()));
      CompletableFuture<Integer> outcome = controller.submit(new RestorePreferredLeaders(batch));
      Optional<Integer> count = signal.await(outcome, COMMIT_NANOS);
      if (count.isEmpty()) {
        if (outcome.state() == Future.State.FAILED) {
          reportFailure(FutureFailures.cause(outcome.exceptionNow()));
        }
        break;
      }
      elected += count.get();
      status().succeeded();
      signal.sleepUnlessClosed(BATCH_PAUSE_NANOS);
    }
    if (elected > 0) {
      LOG.info("{} partitions are led by their preferred leaders again", elected);
    }
  }

  private void reportFailure(Throwable cause) {
    if (cause instanceof NotControllerException) {
      return;
    }
    status().failed(String.valueOf(cause.getMessage()));
    if (complaints.isDue("")) {
      LOG.warn(
          "Partitions could not be moved back to their preferred leaders: {}", cause.getMessage());
    }
  }

  private TaskStatus status() {
    return world.tasks().of(ControlDeclarations.PREFERRED_LEADERS);
  }

  /**
   * Stops the thread and waits for it to end. Elections that were already submitted may still take
   * effect.
   */
  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
