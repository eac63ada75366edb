package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The command that moves the leadership of partitions back to their preferred replicas, and
 * responds with the number of partitions moved. It skips partitions that have changed since they
 * were selected.
 */
public record RestorePreferredLeaders(List<Candidate> candidates) implements Command<Integer> {
  /** A partition that its preferred replica could lead, as of one partition epoch. */
  public record Candidate(Uuid topicId, int partition, int partitionEpoch, int preferred) {}

  public RestorePreferredLeaders {
    candidates = List.copyOf(candidates);
  }

  /** Returns all partitions that their preferred replica could lead, but does not. */
  public static List<Candidate> candidatesIn(ClusterImage image) {
    Elections elections = new Elections(image);
    List<Candidate> found = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach((number, state) -> {
            if (canBeRestored(elections, state)) {
              found.add(
                  new Candidate(
                      topic.id(), number, state.partitionEpoch(), state.replicas().getFirst()));
            }
          });
    }
    return found;
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  @Override
  public Decision<Integer> decide(ClusterImage image, long nowMs) {
    Elections elections = new Elections(image);
    List<MetadataRecord> records = new ArrayList<>();
    for (Candidate each : candidates) {
      image
          .partition(each.topicId(), each.partition())
          .filter(state -> state.partitionEpoch() == each.partitionEpoch())
          .filter(state -> canBeRestored(elections, state))
          .flatMap(_ -> image.topicById(each.topicId()))
          .flatMap(topic ->
              elect(elections, topic, each.partition(), Cause.of(Cause.Type.PREFERRED_AUTOMATIC)))
          .ifPresent(records::add);
    }
    return new Decision<>(elections.compactRecords(records), records.size());
  }

  /**
   * Returns the records that elect a broker for every partition of which it is the preferred
   * replica and able to lead.
   */
  public static List<MetadataRecord> recordsForBroker(ClusterImage image, int broker, Cause cause) {
    Elections elections = new Elections(image);
    List<MetadataRecord> records = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      topic
          .partitions()
          .forEach((number, partition) -> {
            if (partition.replicas().getFirst() == broker && canBeRestored(elections, partition)) {
              elect(elections, topic, number, cause).ifPresent(records::add);
            }
          });
    }
    return elections.compactRecords(records);
  }

  private static Optional<MetadataRecord> elect(
      Elections elections, TopicImage topic, int number, Cause cause) {
    return new PartitionChange(elections, topic, number, Causes.of(cause))
        .setElectionType(PartitionChange.Election.PREFERRED)
        .electedRecord();
  }

  private static boolean canBeRestored(Elections elections, PartitionImage partition) {
    int preferred = partition.replicas().getFirst();
    return partition.leader() != preferred
        && partition.isr().contains(preferred)
        && elections.isOnline(preferred, partition.directoryOf(preferred))
        && !elections.isInMaintenance(preferred)
        && elections.hasRoom(preferred, partition.directoryOf(preferred));
  }
}
