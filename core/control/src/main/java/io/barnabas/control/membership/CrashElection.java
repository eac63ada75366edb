package io.barnabas.control.membership;

import io.barnabas.control.Controller;
import io.barnabas.control.membership.ReplicaEndOffsets.Partition;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.cluster.RebootstrappedBrokers;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.metadata.partition.ElectCompared;
import io.barnabas.metadata.partition.ElectNewest;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares the logs of a partition whose leader candidates may have lost records in a crash, and
 * elects the replica that {@link LogComparison} chooses. Runs on the active controller.
 *
 * <p>It elects as soon as all replicas or two candidates have reported their logs. Otherwise it
 * waits for a limited time after the first candidate's report, because the other candidates may be
 * permanently gone.
 */
public final class CrashElection implements AutoCloseable {
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * How long an election waits for the report of a replica that was out of sync. The wait is short,
   * because such a replica seldom has more records.
   */
  private static final long OUT_OF_SYNC_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int TIMEOUT_MS = 5_000;
  private static final int MAX_PARTITIONS_AT_ONCE = 5_000;

  /** A replica's report about its log, with the broker epoch of the process that sent it. */
  private record Report(long brokerEpoch, ReplicaLog log) {}

  /** The comparison of one partition in one leader epoch, during which no log grows. */
  private static final class Comparison {
    private Partition partition;
    private final Map<Integer, Report> reports = new HashMap<>();
    private OptionalLong firstReportNanos = OptionalLong.empty();

    /**
     * For each broker, the sequence number of the last request that asked it about this partition.
     * The partitions asked least recently go first, so that none starves.
     */
    private final Map<Integer, Long> askedIn = new HashMap<>();

    Comparison(Partition partition) {
      this.partition = partition;
    }
  }

  private record Request(
      long brokerEpoch,
      List<Comparison> about,
      CompletableFuture<Map<TopicPartition, ReplicaLog>> response) {}

  private final World world;
  private final Controller controller;
  private final ReplicaEndOffsets replicas;
  private final long waitNanos;
  private final Signal signal;
  private final WorldThread thread;
  private volatile boolean isActive;

  // Only the election thread uses the following fields.
  private ClusterImage image = ClusterImage.empty("");
  private final Map<TopicPartition, Comparison> comparisons = new LinkedHashMap<>();
  private final Map<Integer, Request> requests = new TreeMap<>();
  private long requestCount;

  /**
   * Starts the thread that compares logs and elects leaders after crashes.
   *
   * @param waitMs how long to wait for a second candidate's report after the first
   */
  public CrashElection(
      World world, Controller controller, ReplicaEndOffsets replicas, long waitMs) {
    this.world = world;
    this.controller = controller;
    this.replicas = replicas;
    waitNanos = TimeUnit.MILLISECONDS.toNanos(waitMs);
    signal = new Signal(world);
    controller.onLeadership(leadership -> {
      isActive = leadership.active();
      signal.wake();
    });
    controller.onImage(_ -> {
      if (isActive) {
        signal.wake();
      }
    });
    thread = world.threads().startVirtual("barnabas-crash-election", this::run);
  }

  private void run() {
    long pauseNanos = MIN_PAUSE_NANOS;
    while (!signal.isClosed()) {
      updateComparisons(isActive ? controller.image() : ClusterImage.empty(""));
      collectResponses();
      if (comparisons.isEmpty()) {
        signal.pause();
        pauseNanos = MIN_PAUSE_NANOS;
      } else if (!electDueLeaders()) {
        requestLogReports();
        pauseNanos =
            signal.pause(pauseNanos) ? MIN_PAUSE_NANOS : Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
      }
    }
  }

  /**
   * Starts a comparison for each partition of the new image that needs one, and drops the
   * comparisons that are obsolete. Only topics that have changed are searched.
   */
  @SuppressWarnings(
      "ReferenceEquality") // An unchanged topic is the same object in successive images.
  private void updateComparisons(ClusterImage next) {
    comparisons
        .values()
        .removeIf(each ->
            next.partition(each.partition.topic().id(), each.partition.number())
                .filter(state ->
                    LogComparison.isDue(state)
                        && state.leaderEpoch() == each.partition.state().leaderEpoch())
                .isEmpty());
    for (TopicImage topic : next.topics().values()) {
      if (image.topics().get(topic.id()) != topic) {
        topic
            .partitions()
            .forEach((number, state) -> {
              if (LogComparison.isDue(state)) {
                Partition partition = new Partition(topic, number, state);
                comparisons.computeIfAbsent(partition.name(), _ -> new Comparison(partition))
                        .partition =
                    partition;
              }
            });
      }
    }
    image = next;
  }

  private void collectResponses() {
    for (int broker : List.copyOf(requests.keySet())) {
      Request request = Objects.requireNonNull(requests.get(broker));
      if (request.response().isDone()) {
        requests.remove(broker);
        for (Comparison each : request.about()) {
          ReplicaLog log = request.response().join().get(each.partition.name());
          if (log != null) {
            each.reports.put(broker, new Report(request.brokerEpoch(), log));
          }
        }
      }
    }
  }

  /**
   * Returns the reported logs by broker ID, without those of brokers that have been fenced or have
   * registered again since their report.
   */
  private Map<Integer, ReplicaLog> logsOf(Comparison comparison) {
    Map<Integer, ReplicaLog> logs = new HashMap<>();
    comparison.reports.forEach((broker, report) -> {
      if (unfencedBroker(broker).filter(it -> it.epoch() == report.brokerEpoch()).isPresent()) {
        logs.put(broker, report.log());
      }
    });
    return logs;
  }

  private Optional<BrokerImage> unfencedBroker(int broker) {
    return image.broker(broker).filter(it -> !it.fenced());
  }

  /**
   * Asks each unfenced broker about those logs under comparison that it has not reported as intact
   * yet.
   */
  private void requestLogReports() {
    Map<Integer, List<Comparison>> missing = new TreeMap<>();
    for (Comparison each : comparisons.values()) {
      Map<Integer, ReplicaLog> logs = logsOf(each);
      for (int broker : each.partition.state().replicas()) {
        ReplicaLog log = logs.get(broker);
        if ((log == null || !log.isIntact())
            && unfencedBroker(broker).isPresent()
            && !requests.containsKey(broker)) {
          missing.computeIfAbsent(broker, _ -> new ArrayList<>()).add(each);
        }
      }
    }
    missing.forEach(this::requestLogReports);
  }

  private void requestLogReports(int broker, List<Comparison> missing) {
    List<Comparison> some =
        missing.stream()
            .sorted(Comparator.comparingLong(each -> each.askedIn.getOrDefault(broker, 0L)))
            .limit(MAX_PARTITIONS_AT_ONCE)
            .toList();
    requestCount++;
    some.forEach(each -> each.askedIn.put(broker, requestCount));
    Set<TopicPartition> unreported =
        some.stream()
            .filter(each -> !logsOf(each).containsKey(broker))
            .map(each -> each.partition.name())
            .collect(Collectors.toSet());
    var response =
        replicas.requestLogEndsInCurrentEpoch(
            image, broker, some.stream().map(each -> each.partition).toList(), TIMEOUT_MS);
    requests.put(broker, new Request(unfencedBroker(broker).orElseThrow().epoch(), some, response));
    var _ =
        response.thenAccept(logs -> {
          if (logs.entrySet().stream()
              .anyMatch(it -> it.getValue().isIntact() || unreported.contains(it.getKey()))) {
            signal.wake();
          }
        });
  }

  /**
   * Submits the elections that the reports so far allow, waits for the result, and returns whether
   * any partition got a leader.
   */
  private boolean electDueLeaders() {
    List<ElectCompared.Choice> choices =
        comparisons.values().stream()
            .flatMap(each -> choose(each).stream())
            .limit(MAX_PARTITIONS_AT_ONCE)
            .toList();
    return !choices.isEmpty()
        && signal
                .await(
                    controller.submit(new ElectCompared(choices), TIMEOUT_MS),
                    TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS))
                .orElse(0)
            > 0;
  }

  private Optional<ElectCompared.Choice> choose(Comparison comparison) {
    Partition partition = comparison.partition;
    PartitionImage state = partition.state();
    Map<Integer, ReplicaLog> logs = logsOf(comparison);
    // A log in another directory than the metadata names may be an older copy.
    logs.keySet()
        .removeIf(broker ->
            Elections.isDirectoryGone(
                state.directoryOf(broker), unfencedBroker(broker).orElseThrow().directories()));
    long now = world.clock().nanoTime();
    if (comparison.firstReportNanos.isEmpty()
        && logs.keySet().stream().anyMatch(state::isInIsrOrElr)) {
      comparison.firstReportNanos = OptionalLong.of(now);
    }
    List<Integer> awaited =
        state.replicas().stream()
            .filter(broker ->
                !partition.isUsable(logs, broker)
                    || !Objects.requireNonNull(logs.get(broker)).isIntact())
            .filter(broker -> ElectNewest.mayHaveRecords(image, state, broker))
            .filter(broker -> !RebootstrappedBrokers.isGivenUp(image.broker(broker).orElseThrow()))
            .toList();
    long limitNanos =
        awaited.stream().anyMatch(state::isInIsrOrElr)
            ? waitNanos
            : Math.min(waitNanos, OUT_OF_SYNC_WAIT_NANOS);
    boolean isTimeUp = now - comparison.firstReportNanos.orElse(now) >= limitNanos;
    boolean isMirrored = image.mirrors().topic(partition.topic().id()).isPresent();
    List<AlterPartition.Member> newest =
        LogComparison.leadersAfterCrash(state, logs, awaited.isEmpty(), isTimeUp, isMirrored)
            .stream()
            .map(broker ->
                new AlterPartition.Member(broker, unfencedBroker(broker).orElseThrow().epoch()))
            .toList();
    return newest.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ElectCompared.Choice(
                partition.topic().id(), partition.number(), state.partitionEpoch(), newest));
  }

  /** Stops the election thread, and waits for it to end. */
  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
