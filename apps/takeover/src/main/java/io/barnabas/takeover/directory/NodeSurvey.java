package io.barnabas.takeover.directory;

import io.barnabas.log.directory.PartitionFolders;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.partition.BatchFile;
import io.barnabas.takeover.partition.LogScan;
import io.barnabas.takeover.partition.ScannedLog;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.source.KraftLog;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares a node's data directories with a takeover plan, and scans their replicas. It changes
 * nothing, so it serves both the dry run and the real takeover. An instance is used once.
 */
public final class NodeSurvey {
  /** A replica that the takeover carries over, with the result of scanning its log. */
  public record Replica(TopicIdPartition id, ScannedLog log) {}

  /**
   * The replicas found in one of Kafka's data directories.
   *
   * @param leftOut the names of folders that have records, but that the metadata does not assign to
   *     this node
   */
  public record Content(KafkaDirectory directory, List<Replica> replicas, List<String> leftOut) {}

  /**
   * An in-sync replica that is missing or corrupt on this node.
   *
   * @param problem a sentence without its full stop
   * @param wayToKeep what an operator can do to have the log taken over as it is, if anything
   */
  public record Missing(String problem, Optional<String> wayToKeep) {}

  /**
   * The result of surveying a node's data directories.
   *
   * @param contents the replicas in each directory, the metadata directory first
   * @param mayLackRecords whether a replica may lack records that Kafka has acknowledged
   * @param missing the in-sync replicas that are missing or corrupt on this node, of partitions
   *     that have other replicas
   */
  public record Surveyed(List<Content> contents, boolean mayLackRecords, List<Missing> missing) {}

  private final World world;
  private final Disk disk;
  private final NodeFile file;
  private final int nodeId;
  private final Plan plan;
  private final boolean isRunning;
  private final Findings findings;
  private final Set<TopicPartition> found = new HashSet<>();
  private final Queue<Missing> missing = new ConcurrentLinkedQueue<>();
  private volatile boolean mayLackRecords;

  /**
   * Creates a survey without reading anything yet.
   *
   * @param isRunning whether Kafka is still running; it is then expected to stop cleanly
   */
  public NodeSurvey(World world, NodeFile file, Plan plan, boolean isRunning, Findings findings) {
    this.world = world;
    this.file = file;
    this.plan = plan;
    this.isRunning = isRunning;
    this.findings = findings;
    disk = world.disk();
    nodeId = file.settings().nodeId();
  }

  public Surveyed run() throws IOException {
    List<KafkaDirectory> directories =
        new NodeIdentities(disk, file, plan, findings).check(isRunning);
    List<Content> contents = new ArrayList<>();
    if (!directories.isEmpty()) {
      for (KafkaDirectory directory : directories) {
        contents.add(survey(directory));
      }
      checkFutureFolders(directories);
      checkMissing();
    }
    return new Surveyed(contents, mayLackRecords, List.copyOf(missing));
  }

  private Content survey(KafkaDirectory directory) throws IOException {
    List<TopicIdPartition> carried = new ArrayList<>();
    List<String> leftOut = new ArrayList<>();
    for (String name : directory.names()) {
      if (disk.isSymbolicLink(directory.resolve(name))) {
        // A link may dangle after it is moved aside, and hard links cannot point to another disk.
        findings.obstacle(
            "%s is a symbolic link. Replace it by its target, or add that disk to log.dirs."
                .formatted(directory.resolve(name)));
      }
      if (KafkaDirectory.isFolderName(name) && !name.equals(KraftLog.FOLDER)) {
        try {
          Optional<TopicIdPartition> id = assignedPartition(directory, name);
          id.ifPresent(carried::add);
          if (id.isEmpty() && !name.endsWith("-delete") && hasRecords(directory.resolve(name))) {
            leftOut.add(name);
            findings.note(
                "%s is left out: the cluster has no such replica on this node."
                    .formatted(directory.path().resolve(name)));
          }
        } catch (NoSuchFileException e) {
          throwUnlessRunning(e);
        }
      }
    }
    return new Content(
        directory, carried.isEmpty() ? List.of() : scan(directory, carried), leftOut);
  }

  /**
   * Rethrows a read failure unless Kafka is still running, in which case files may be deleted at
   * any time.
   */
  private void throwUnlessRunning(IOException failure) throws IOException {
    if (!isRunning) {
      throw failure;
    }
  }

  private boolean hasRecords(Path folder) throws IOException {
    for (Path segment : BatchFile.segmentsIn(disk, folder).values()) {
      if (disk.size(segment) > 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the partition stored in a folder, if the plan assigns that partition to this node.
   * Records an obstacle if the folder is a duplicate or outside log.dirs.
   */
  private Optional<TopicIdPartition> assignedPartition(KafkaDirectory directory, String name)
      throws IOException {
    Optional<TopicIdPartition> id =
        KafkaDirectory.partitionOf(name)
            .flatMap(named ->
                plan.image()
                    .topicByName(named.topic())
                    .map(topic -> new TopicIdPartition(topic.id(), named)))
            .filter(each ->
                plannedState(each).filter(state -> state.replicas().contains(nodeId)).isPresent());
    if (id.isEmpty() || isOfEarlierTopic(directory, directory.resolve(name), id.get())) {
      return Optional.empty();
    }
    if (!found.add(id.get().topicPartition())) {
      findings.obstacle(
          "Two data directories have the folder %s. Remove the older one.".formatted(name));
    }
    if (!file.isBroker() || !file.settings().logDirs().contains(directory.path())) {
      findings.obstacle(
          "%s has replicas, so it must be in the log.dirs of a broker."
              .formatted(directory.path()));
    }
    return id;
  }

  private Optional<PartitionImage> plannedState(TopicIdPartition id) {
    return plan.image().partition(id.topicId(), id.partition());
  }

  /**
   * Returns whether a folder's topic ID differs from the plan's, as for a deleted topic of the same
   * name. A missing ID (Kafka 2.8) or an empty file (after a crash) counts as a match.
   */
  private boolean isOfEarlierTopic(KafkaDirectory directory, Path folder, TopicIdPartition id)
      throws IOException {
    PartitionFolders folders = new PartitionFolders(disk, directory.path());
    if (!folders.hasMetadataFile(folder)
        || disk.size(folders.metadataFile(folder)) == 0
        || folders.readTopicId(folder).equals(id.topicId())) {
      return false;
    }
    if (plan.position().isOfZooKeeper()) {
      // Old tools could replace a topic's ID in ZooKeeper, so these may be its only records.
      findings.obstacle(
          ("%s names another topic ID than ZooKeeper. If it has the records of the present topic,"
                  + " delete that file. If not, move the folder elsewhere.")
              .formatted(folders.metadataFile(folder)));
    }
    return true;
  }

  private List<Replica> scan(KafkaDirectory directory, List<TopicIdPartition> ids)
      throws IOException {
    boolean hasCrashed = !isRunning && !directory.wasStoppedCleanly();
    if (hasCrashed || (!isRunning && isOfEarlierRegistration(directory.epochOfCleanStop()))) {
      mayLackRecords = true;
      findings.note(
          ("Kafka did not stop cleanly in %s. Where no cleanly stopped replica is in the ISR, the"
                  + " longest log leads once all its brokers have started.")
              .formatted(directory.path()));
    }
    Map<TopicPartition, Long> starts = directory.readCheckpoint(KafkaDirectory.LOG_STARTS);
    Map<TopicPartition, Long> points = directory.readCheckpoint(KafkaDirectory.RECOVERY_POINTS);
    Map<TopicPartition, Long> cleaned = directory.readCheckpoint(KafkaDirectory.CLEANED);
    Queue<Replica> replicas = new ConcurrentLinkedQueue<>();
    Parallel.forEach(
        world,
        ids,
        id -> {
          TopicPartition name = id.topicPartition();
          Path folder = directory.resolve(name.toString());
          long cleanedBelow = cleaned.getOrDefault(name, 0L);
          long start = starts.getOrDefault(name, 0L);
          long point = points.getOrDefault(name, 0L);
          boolean hasOthers = plannedState(id).orElseThrow().replicas().size() > 1;
          var known = new LogScan.Known(start, point, hasCrashed, hasOthers);
          try {
            Replica replica = new Replica(id, LogScan.of(disk, folder, known));
            reportLogProblems(replica, folder, cleanedBelow);
            replicas.add(replica);
          } catch (InvalidRecordException e) {
            findings.obstacle("%s: %s.".formatted(folder, e.getMessage()));
          } catch (NoSuchFileException | EOFException e) {
            throwUnlessRunning(e);
          }
        });
    return List.copyOf(replicas);
  }

  /**
   * Returns whether the broker epoch in Kafka's clean shutdown file differs from the last
   * registered one. The broker may then have crashed, restarted, and stopped again before the
   * cluster learned of the crash.
   */
  private boolean isOfEarlierRegistration(OptionalLong stopped) {
    return !plan.position().isOfZooKeeper()
        && stopped.isPresent()
        && stopped.getAsLong() != plan.brokerEpochs().getOrDefault(nodeId, -1L);
  }

  private void reportLogProblems(Replica replica, Path folder, long cleanedBelow) {
    ScannedLog log = replica.log();
    PartitionImage planned = plannedState(replica.id()).orElseThrow();
    if (log.hasGapFrom(cleanedBelow)) {
      findings.note(
          ("%s has no records between two of its segments, and keeps that gap, as Kafka does."
                  + " Unless the topic was ever compacted, a segment is lost.")
              .formatted(folder));
    }
    if (log.hasLostRecords()) {
      String problem = "%s is corrupt from offset %s on".formatted(folder, log.endOffset());
      reportMissingReplica(planned, new Missing(problem, wayToKeep(log, folder)));
    } else if (!isRunning && !log.rest().isEmpty()) {
      findings.note(
          ("%s is unreadable at offset %s. The log ends there, as in Kafka's recovery, and its"
                  + " later segments are set aside.")
              .formatted(folder, log.endOffset()));
    }
    if (isRunning) {
      return;
    }
    // Several threads survey logs at once, so the flag is only ever set, never written back.
    if (!log.isWhole()) {
      mayLackRecords = true;
    }
    if (plan.isOlderThan(planned, log.lastLeaderEpoch())) {
      findings.obstacle(NodeIdentities.OUTDATED);
    }
  }

  /**
   * Returns what an operator can do to make the takeover accept a log that has lost records, as
   * Kafka's recovery would. Returns empty if nothing helps.
   */
  private static Optional<String> wayToKeep(ScannedLog log, Path folder) {
    if (log.indexOfLostRecords().isPresent()) {
      return log.indexOfLostRecords().map(index -> "delete " + index);
    }
    return log.endsInUnreadableBytes()
        ? Optional.empty()
        : Optional.of(
            "set its offset in %s to %s"
                .formatted(folder.resolveSibling(KafkaDirectory.RECOVERY_POINTS), log.endOffset()));
  }

  /**
   * Reports a missing or corrupt replica. Barnabas would not serve it, so it is an obstacle if the
   * partition has no other replica.
   */
  private void reportMissingReplica(PartitionImage planned, Missing replica) {
    if (planned.replicas().size() == 1) {
      findings.obstacle(
          replica.problem()
              + ", and there is no other replica. Check log.dirs, or start Kafka and stop it"
              + " cleanly, or delete the topic.");
    } else if (planned.isr().contains(nodeId)) {
      mayLackRecords = true;
      missing.add(replica);
    } else {
      mayLackRecords = true;
      findings.note(replica.problem() + ". The replica is copied from the others.");
    }
  }

  private void checkFutureFolders(List<KafkaDirectory> directories) throws IOException {
    for (KafkaDirectory directory : directories) {
      for (String name : directory.names()) {
        KafkaDirectory.originalOfFuture(name)
            .flatMap(KafkaDirectory::partitionOf)
            .ifPresent(original -> checkFuture(directory.path().resolve(name), original));
      }
    }
  }

  private void checkFuture(Path future, TopicPartition original) {
    if (found.contains(original)) {
      findings.note("The move of %s to another disk is cancelled.".formatted(original));
    } else {
      findings.obstacle(
          "%s was being moved here, and its original is gone. Start Kafka, and let it finish."
              .formatted(future));
    }
  }

  private void checkMissing() {
    for (TopicImage topic : plan.image().topics().values()) {
      topic
          .partitions()
          .forEach((number, state) -> {
            TopicPartition name = new TopicPartition(topic.name(), number);
            if (state.isr().contains(nodeId) && !found.contains(name)) {
              String problem = "This node has no folder of its replica " + name;
              reportMissingReplica(state, new Missing(problem, Optional.empty()));
            }
          });
    }
  }
}
