package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntBinaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.pcollections.PMap;

/** A topic and its partitions by number. */
public record TopicImage(String name, Uuid id, PMap<Integer, PartitionImage> partitions) {
  /** Whether a topic is internal: one of Kafka's, or one that only Barnabas has. */
  public static boolean isInternal(String name) {
    return Topic.isInternal(name) || RemoteSegmentsTopic.NAME.equals(name);
  }

  /**
   * Returns the records that raise the leader epochs of this topic's partitions without changing
   * their leaders.
   *
   * @param least gives a partition's minimum new epoch from its number and its current epoch
   */
  public List<MetadataRecord> recordsToRaiseLeaderEpochs(
      Cause.Type cause, IntBinaryOperator least) {
    List<MetadataRecord.LeaderAndIsr> raised = new ArrayList<>();
    for (var each : new TreeMap<>(partitions).entrySet()) {
      int epoch = least.applyAsInt(each.getKey(), each.getValue().leaderEpoch());
      if (epoch > each.getValue().leaderEpoch()) {
        raised.add(each.getValue().changeToLeaderEpoch(each.getKey(), epoch));
      }
    }
    return raised.isEmpty()
        ? List.of()
        : List.of(new MetadataRecord.LeadersChanged(id, raised, Causes.of(cause)));
  }
}
