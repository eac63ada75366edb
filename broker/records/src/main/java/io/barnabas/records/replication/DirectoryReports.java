package io.barnabas.records.replication;

import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.control.DirectoryAssignments;
import io.barnabas.control.FutureFailures;
import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.AssignReplicasToDirs;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaVersion;
import io.barnabas.records.fetch.RecordsDeclarations;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.TaskStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the data directories of this broker's replicas to the active controller where the cluster
 * metadata has another one. That happens after a disk was replaced, a replica was moved, or its
 * data was found damaged or was repaired. A refused report is repeated once the partition has
 * changed. All reports are sent by one thread.
 */
final class DirectoryReports implements DirectoryReporter, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryReports.class);
  private static final int MAX_BATCH = 2_000;
  private static final int TIMEOUT_MS = 5_000;

  /**
   * The timeout for a report to a controller on this same node, to which {@link #TIMEOUT_MS} does
   * not apply.
   */
  private static final long LOCAL_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * How often the retry delay doubles, which caps it at 0.8 s. It stays short because a leader with
   * corrupt data is replaced only after its report.
   */
  private static final int MAX_DOUBLINGS = 4;

  private final NodeIdentity self;
  private final ActiveController activeController;
  private final Signal signal;
  private final TaskStatus status;
  private final WorldThread thread;
  private final ReentrantLock lock = new ReentrantLock();

  private volatile ClusterImage newest = ClusterImage.empty("");

  /** The directories that this node's replicas have reported. Guarded by the lock. */
  private final Map<Replica, Report> told = new HashMap<>();

  private record Replica(Uuid topicId, int partition) {}

  /**
   * The latest report about where a local replica is stored.
   *
   * @param directory the data directory in which it is intact; empty if it is corrupt
   * @param repairedIn the version of the replica that was repaired, if it was
   */
  private record Report(Optional<Uuid> directory, Optional<ReplicaVersion> repairedIn) {}

  // Only the reporting thread uses these fields.
  private ClusterImage comparedImage = ClusterImage.empty("");
  private List<Assignment> mismatched = List.of();
  private final Map<Assignment, PartitionImage> refused = new HashMap<>();
  private int failures;

  /**
   * Starts the thread that compares each new metadata image with the replicas' actual directories,
   * and reports differences.
   */
  DirectoryReports(
      World world, NodeIdentity self, Controller controller, ActiveController activeController) {
    status = world.tasks().of(RecordsDeclarations.DIRECTORY_REPORTS);
    this.self = self;
    this.activeController = activeController;
    signal = new Signal(world);
    controller.onImage(this::accept);
    thread = world.threads().startVirtual("barnabas-directories", this::run);
  }

  private void accept(ClusterImage image) {
    newest = image;
    signal.wake();
  }

  @Override
  public void reportCorrupt(TopicIdPartition id) {
    put(id, new Report(Optional.empty(), Optional.empty()));
  }

  @Override
  public void reportDirectory(TopicIdPartition id, Uuid directory) {
    Replica replica = new Replica(id.topicId(), id.partition());
    lock.lock();
    try {
      // Most replicas are where the metadata says. Skipping them keeps this map small.
      if (told.containsKey(replica) || !directory.equals(directoryInMetadata(newest, replica))) {
        told.compute(
            replica,
            (_, last) ->
                new Report(
                    Optional.of(directory), last == null ? Optional.empty() : last.repairedIn()));
        signal.wake();
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void reportRepaired(TopicIdPartition id, Uuid directory, ReplicaVersion version) {
    put(id, new Report(Optional.of(directory), Optional.of(version)));
  }

  private void put(TopicIdPartition id, Report report) {
    lock.lock();
    try {
      told.put(new Replica(id.topicId(), id.partition()), report);
      signal.wake();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    while (!signal.isClosed()) {
      findMismatchedDirectories();
      if (!hasReportsToSend()) {
        status.markNotDue("");
        signal.pause();
      } else {
        List<Assignment> batch = mismatched.stream().limit(MAX_BATCH).toList();
        Outcome outcome =
            signal
                .await(send(registration().orElseThrow().epoch(), batch), LOCAL_TIMEOUT_NANOS)
                .orElse(Outcome.UNKNOWN);
        outcome
            .problem()
            .ifPresent(why ->
                LOG.info(
                    "The active controller has not received the directories of some replicas."
                        + " Trying again: {}",
                    why));
        outcome.problem().ifPresentOrElse(status::failed, status::succeeded);
        recordRefusedReports(outcome.refused());
        failures = outcome.problem().isPresent() ? Math.min(failures + 1, MAX_DOUBLINGS) : 0;
        boolean _ = signal.sleepUnlessClosed(FIRST_PAUSE_NANOS << failures);
      }
    }
  }

  /**
   * Returns this process's broker registration, or empty until it appears in the metadata. Reports
   * would be refused before that.
   */
  private Optional<MetadataRecord.BrokerImage> registration() {
    return comparedImage
        .broker(self.id())
        .filter(broker -> broker.incarnation().equals(self.incarnation()));
  }

  private boolean hasReportsToSend() {
    return !mismatched.isEmpty() && registration().isPresent();
  }

  /**
   * Remembers the directory reports that the controller refused, so that they are not repeated
   * until their partitions change.
   */
  private void recordRefusedReports(Map<Assignment, Errors> responses) {
    if (responses.isEmpty()) {
      return;
    }
    responses
        .keySet()
        .forEach(each ->
            comparedImage
                .partition(each.topicId(), each.partition())
                .ifPresent(partition -> refused.put(each, partition)));
    mismatched = mismatched.stream().filter(each -> !refused.containsKey(each)).toList();
    warn(responses);
  }

  private void warn(Map<Assignment, Errors> responses) {
    List<String> lost =
        responses.entrySet().stream()
            .filter(each -> each.getValue() == Errors.KAFKA_STORAGE_ERROR)
            .map(each -> name(each.getKey()))
            .sorted()
            .toList();
    if (!lost.isEmpty()) {
      LOG.warn(
          "This broker lacks its newest files of {} partitions, such as {}. No other"
              + " replica is known to have all of their records. The broker found files in a data"
              + " directory that was away for a while or is an older copy, so they may lack"
              + " records. Put the newest files back. If there are none, stop the node and move"
              + " these partitions' folders to a new data directory. Or elect another replica in"
              + " an unclean election, which loses the records that this replica lacks",
          lost.size(),
          lost.getFirst());
    }
    responses.entrySet().stream()
        .filter(each -> each.getValue() != Errors.KAFKA_STORAGE_ERROR)
        .findFirst()
        .ifPresent(each ->
            LOG.info(
                "The active controller refuses the reported directories of some replicas, such"
                    + " as {}: {}",
                name(each.getKey()),
                each.getValue().message()));
  }

  private String name(Assignment each) {
    return "%s-%s"
        .formatted(
            comparedImage
                .topicById(each.topicId())
                .map(TopicImage::name)
                .orElse(each.topicId().toString()),
            each.partition());
  }

  /** Finds the replicas whose directory in the metadata is not the actual one. */
  private void findMismatchedDirectories() {
    Map<Replica, Report> actual;
    lock.lock();
    try {
      comparedImage = newest;
      told.keySet().removeIf(each -> !isAssignedToThisBroker(each));
      told.entrySet().removeIf(each -> isObsolete(each.getKey(), each.getValue()));
      // The order of Map.copyOf differs between processes, so a seed would not repeat.
      actual = new HashMap<>(told);
    } finally {
      lock.unlock();
    }
    refused
        .entrySet()
        .removeIf(each ->
            comparedImage
                .partition(each.getKey().topicId(), each.getKey().partition())
                .filter(each.getValue()::equals)
                .isEmpty());
    List<Assignment> found = new ArrayList<>();
    actual.forEach((replica, report) -> {
      PartitionImage known =
          comparedImage.partition(replica.topicId(), replica.partition()).orElseThrow();
      Assignment here =
          new Assignment(
              replica.topicId(),
              replica.partition(),
              report.directory(),
              Optional.of(known.versionOf(self.id())));
      boolean isKnown =
          known.healthOf(self.id()) == ReplicaHealth.INTACT
              && report.directory().equals(Optional.of(known.directoryOf(self.id())));
      if (!isKnown && !refused.containsKey(here)) {
        found.add(here);
      }
    });
    mismatched = found;
  }

  /**
   * Returns whether a report is superseded because the controller has since marked the replica as
   * not intact. Only a repair of the replica's current version may change its health then.
   */
  private boolean isObsolete(Replica replica, Report report) {
    PartitionImage known =
        comparedImage.partition(replica.topicId(), replica.partition()).orElseThrow();
    return known.healthOf(self.id()) != ReplicaHealth.INTACT
        && report.repairedIn().filter(version -> known.isCurrent(self.id(), version)).isEmpty();
  }

  private boolean isAssignedToThisBroker(Replica replica) {
    return comparedImage
        .partition(replica.topicId(), replica.partition())
        .filter(partition -> partition.replicas().contains(self.id()))
        .isPresent();
  }

  private Uuid directoryInMetadata(ClusterImage image, Replica replica) {
    return image
        .partition(replica.topicId(), replica.partition())
        .map(partition -> partition.directoryOf(self.id()))
        .orElse(PartitionImage.UNASSIGNED);
  }

  /**
   * The outcome of a batch of reports.
   *
   * @param problem the reason if the whole batch has failed for now
   * @param refused the refused reports with their errors
   */
  private record Outcome(Optional<String> problem, Map<Assignment, Errors> refused) {
    /**
     * The outcome if no response arrived in time. The thread then compares again and resends the
     * reports that are still needed.
     */
    static final Outcome UNKNOWN = new Outcome(Optional.empty(), Map.of());

    static Outcome failed(String why) {
      return new Outcome(Optional.of(why), Map.of());
    }
  }

  private CompletableFuture<Outcome> send(long epoch, List<Assignment> batch) {
    return activeController
        .send(
            DirectoryAssignments.request(new AssignReplicasToDirs(self.id(), epoch, batch)),
            TIMEOUT_MS)
        .handle((response, failure) ->
            failure == null
                ? outcomeOf(batch, (AssignReplicasToDirsResponseData) response)
                : Outcome.failed(String.valueOf(FutureFailures.cause(failure).getMessage())));
  }

  private static Outcome outcomeOf(
      List<Assignment> batch, AssignReplicasToDirsResponseData response) {
    if (response.errorCode() != 0) {
      return Outcome.failed(Errors.forCode(response.errorCode()).message());
    }
    return new Outcome(Optional.empty(), DirectoryAssignments.refusals(batch, response));
  }

  @Override
  public void close() {
    signal.close();
    thread.join();
  }
}
