package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.ReplicaVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The command by which a broker reports, for each replica, the data directory in which it is
 * intact, or that it is corrupt. Each partition is decided separately. A report about an earlier
 * generation of a replica is refused, because it would undo a later decision, such as an unclean
 * election.
 */
public record AssignReplicasToDirs(int brokerId, long brokerEpoch, List<Assignment> assignments)
    implements Command<List<AssignReplicasToDirs.Result>> {
  public AssignReplicasToDirs {
    assignments = List.copyOf(assignments);
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  /**
   * Decides the reported assignments, and responds with one result for each, in the same order.
   *
   * @throws org.apache.kafka.common.errors.StaleBrokerEpochException if the broker has registered
   *     again since, or is not registered
   */
  @Override
  public Decision<List<Result>> decide(ClusterImage image, long nowMs) {
    BrokerEpochCheck.check(image, brokerId, brokerEpoch);
    Elections elections = new Elections(image);
    Map<Uuid, Set<Integer>> seen = new HashMap<>();
    List<MetadataRecord> records = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (Assignment each : assignments) {
      boolean first =
          seen.computeIfAbsent(each.topicId(), id -> new HashSet<>()).add(each.partition());
      Errors error = first ? check(image, each) : Errors.INVALID_REQUEST;
      if (error == Errors.NONE) {
        applyAssignment(image, elections, each).ifPresent(records::add);
      }
      results.add(new Result(each, error));
    }
    return new Decision<>(records, results);
  }

  private Optional<MetadataRecord> applyAssignment(
      ClusterImage image, Elections elections, Assignment each) {
    TopicImage topic = image.topicById(each.topicId()).orElseThrow();
    Causes trigger =
        Causes.of(
            each.isCorrupt() ? Cause.Type.REPLICA_CORRUPT : Cause.Type.REPLICA_RETURNED, brokerId);
    PartitionChange change = new PartitionChange(elections, topic, each.partition(), trigger);
    each.directory()
        .ifPresentOrElse(
            directory -> change.markIntactInDirectory(brokerId, directory),
            () -> change.markCorrupt(brokerId));
    return change.record();
  }

  private Errors check(ClusterImage image, Assignment each) {
    Optional<TopicImage> topic = image.topicById(each.topicId());
    if (topic.isEmpty()) {
      return Errors.UNKNOWN_TOPIC_ID;
    }
    PartitionImage partition = topic.get().partitions().get(each.partition());
    if (partition == null) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (!partition.replicas().contains(brokerId)) {
      return Errors.NOT_LEADER_OR_FOLLOWER;
    }
    if (each.version().filter(version -> !partition.isCurrent(brokerId, version)).isPresent()) {
      return Errors.INVALID_UPDATE_VERSION;
    }
    // The cluster relies on this replica, and its files are corrupt or gone with their directory.
    // Older files must not take their place.
    return partition.isInIsrOrElr(brokerId)
            && (isDirectoryGone(image, partition) || partition.needsRepair(brokerId))
            && each.directory().filter(directory -> mayBeOlder(image, directory)).isPresent()
        ? Errors.KAFKA_STORAGE_ERROR
        : Errors.NONE;
  }

  /**
   * Returns whether the metadata places the replica in a directory that the broker no longer has.
   * Its files may have been moved out before: a broker creates no new files for a replica in the
   * ISR or the ELR, so any files that it reports already existed.
   */
  private boolean isDirectoryGone(ClusterImage image, PartitionImage partition) {
    return Elections.isDirectoryGone(
        partition.directoryOf(brokerId), image.broker(brokerId).orElseThrow().directories());
  }

  /**
   * Returns whether a directory is among the broker's former directories, so that its files may be
   * older than the broker's newest files.
   */
  private boolean mayBeOlder(ClusterImage image, Uuid directory) {
    return image.broker(brokerId).orElseThrow().former().stream()
        .anyMatch(former -> former.id().equals(directory));
  }

  /**
   * A broker's report about one replica.
   *
   * @param directory the directory in which the replica is intact; empty if it is corrupt
   * @param version the replica's state on which the report is based; empty if the broker runs an
   *     earlier release
   */
  public record Assignment(
      Uuid topicId, int partition, Optional<Uuid> directory, Optional<ReplicaVersion> version) {
    public boolean isCorrupt() {
      return directory.isEmpty();
    }
  }

  public record Result(Assignment assignment, Errors error) {}
}
