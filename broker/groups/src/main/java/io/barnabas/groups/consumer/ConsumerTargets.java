package io.barnabas.groups.consumer;

import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.assignor.Assignor;
import io.barnabas.groups.assignor.AssignorInput;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/** Computes the targets of a consumer group's members from the existing topics. */
final class ConsumerTargets {
  private final ConsumerLimits limits;

  ConsumerTargets(ConsumerLimits limits) {
    this.limits = limits;
  }

  /**
   * Returns the server-side assignor that most members request. Of several with equally many
   * requests, it returns the one that is configured first.
   */
  Assignor assignor(ConsumerGroup group) {
    List<String> votes =
        group.members().values().stream().flatMap(it -> it.metadata().assignor().stream()).toList();
    String chosen = limits.assignors().getFirst();
    for (String name : limits.assignors()) {
      if (Collections.frequency(votes, name) > Collections.frequency(votes, chosen)) {
        chosen = name;
      }
    }
    return Assignor.named(chosen).orElseThrow();
  }

  /** Computes the target partitions of each member, by member ID. */
  Map<String, NavigableSet<PartitionId>> compute(ConsumerGroup group, ClusterImage image) {
    SortedMap<String, AssignorInput.Member> members = new TreeMap<>();
    SortedMap<Uuid, Integer> partitions = new TreeMap<>();
    for (ConsumerMember member : group.members().values()) {
      SortedSet<Uuid> topics = new TreeSet<>();
      for (String name : group.topicsOf(member)) {
        image
            .topicByName(name)
            .ifPresent(topic -> {
              topics.add(topic.id());
              partitions.put(topic.id(), topic.partitions().size());
            });
      }
      members.put(
          member.id(),
          new AssignorInput.Member(
              member.metadata().instanceId(), topics, group.targetOf(member.id())));
    }
    return assignor(group).assign(new AssignorInput(members, partitions));
  }

  /**
   * Returns a hash of the topic metadata that can affect an assignment: the topics' IDs, their
   * partitions, and the racks of their replicas. Returns 0 if none of the topics exists.
   */
  static long hash(Collection<String> names, ClusterImage image) {
    FieldWriter seen = new FieldWriter();
    boolean any = false;
    for (String name : new TreeSet<>(names)) {
      TopicImage topic = image.topicByName(name).orElse(null);
      if (topic != null) {
        any = true;
        writeHashInput(topic, image, seen);
      }
    }
    return any ? seen.hash() : 0;
  }

  private static void writeHashInput(TopicImage topic, ClusterImage image, FieldWriter seen) {
    seen.compactString(topic.name()).uuid(topic.id()).int32(topic.partitions().size());
    for (Map.Entry<Integer, PartitionImage> partition :
        new TreeMap<>(topic.partitions()).entrySet()) {
      NavigableSet<String> racks = new TreeSet<>();
      for (int replica : partition.getValue().replicas()) {
        image.broker(replica).flatMap(MetadataRecord.BrokerImage::rack).ifPresent(racks::add);
      }
      seen.int32(partition.getKey()).compactCount(racks.size());
      racks.forEach(seen::compactString);
    }
  }
}
