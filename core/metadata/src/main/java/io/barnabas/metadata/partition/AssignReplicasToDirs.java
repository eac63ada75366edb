package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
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
 * A broker says in which of its log directories replicas are, or that their data was found corrupt
 * ({@link PartitionImage#LOST}), or that it is in good order again. Each partition is for itself.
 */
public record AssignReplicasToDirs(int brokerId, long brokerEpoch, List<Assignment> assignments)
    implements Command<List<AssignReplicasToDirs.Result>> {
  public AssignReplicasToDirs {
    assignments = List.copyOf(assignments);
  }

  @Override
  public boolean isMembers() {
    return true;
  }

  /**
   * One result for each assignment, in their order.
   *
   * @throws org.apache.kafka.common.errors.StaleBrokerEpochException if the broker has been
   *     registered again since, or is not registered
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
        carryOut(image, elections, each).ifPresent(records::add);
      }
      results.add(new Result(each, error));
    }
    return new Decision<>(records, results);
  }

  private Optional<MetadataRecord> carryOut(
      ClusterImage image, Elections elections, Assignment each) {
    TopicImage topic = image.topicById(each.topicId()).orElseThrow();
    boolean isCorrupt = each.directory().equals(PartitionImage.LOST);
    Causes trigger =
        Causes.of(isCorrupt ? Cause.Type.REPLICA_CORRUPT : Cause.Type.REPLICA_RETURNED, brokerId);
    PartitionChange change = new PartitionChange(elections, topic, each.partition(), trigger);
    if (isCorrupt) {
      change.losing(brokerId);
    } else {
      change.inDirectory(brokerId, each.directory());
    }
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
    // The cluster relies on this replica, and its files are corrupt or gone with their directory.
    // Older files must not take their place.
    boolean isReliedOn = partition.isr().contains(brokerId) || partition.elr().contains(brokerId);
    return isReliedOn
            && (isGone(image, each) || partition.isLost(brokerId))
            && mayBeOlder(image, each)
        ? Errors.KAFKA_STORAGE_ERROR
        : Errors.NONE;
  }

  /**
   * Whether the replica was in a directory that is gone. Its files may have moved out before. A
   * broker makes no new files for a replica that the cluster relies on, so the reported files are
   * files that it found.
   */
  private boolean isGone(ClusterImage image, Assignment each) {
    BrokerImage broker = image.broker(brokerId).orElseThrow();
    Uuid before =
        image.partition(each.topicId(), each.partition()).orElseThrow().directoryOf(brokerId);
    return !each.directory().equals(PartitionImage.LOST)
        && !before.equals(PartitionImage.LOST)
        && !before.equals(PartitionImage.UNASSIGNED)
        && !broker.directories().isEmpty()
        && !broker.directories().contains(before);
  }

  /** Whether the files in the directory may be older than the broker's last files. */
  private boolean mayBeOlder(ClusterImage image, Assignment each) {
    return image.broker(brokerId).orElseThrow().former().stream()
        .anyMatch(former -> former.id().equals(each.directory()));
  }

  public record Assignment(Uuid topicId, int partition, Uuid directory) {}

  public record Result(Assignment assignment, Errors error) {}
}
