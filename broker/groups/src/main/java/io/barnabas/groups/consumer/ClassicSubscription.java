package io.barnabas.groups.consumer;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.state.ClassicMember.Protocol;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.utils.Utils;

/**
 * A classic consumer's subscription, parsed from the protocol metadata of its JoinGroup request.
 *
 * @param topics the names of the subscribed topics
 * @param owned the partitions that the consumer reports as its own
 * @param generation the generation in which it owned them, or -1 if the client does not report one
 */
record ClassicSubscription(Set<String> topics, List<TopicPartition> owned, int generation) {
  /**
   * Parses the subscription in a member's protocols. The result is empty if the first protocol's
   * metadata is not in the consumer protocol's format. The owned partitions come from all
   * protocols, because some clients report them only for a cooperative assignor.
   */
  static Optional<ClassicSubscription> of(List<Protocol> protocols) {
    if (protocols.isEmpty()) {
      return Optional.empty();
    }
    List<Subscription> all = protocols.stream().flatMap(it -> parse(it).stream()).toList();
    return parse(protocols.getFirst())
        .map(first ->
            new ClassicSubscription(
                new TreeSet<>(first.topics()),
                all.stream().flatMap(it -> it.ownedPartitions().stream()).toList(),
                all.stream().mapToInt(it -> it.generationId().orElse(-1)).max().orElse(-1)));
  }

  private static Optional<Subscription> parse(Protocol protocol) {
    try {
      return Optional.of(
          ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(protocol.metadata().array())));
    } catch (SchemaException | BufferUnderflowException e) {
      // The client uses a format of its own.
      return Optional.empty();
    }
  }

  /**
   * Parses a classic member's serialized assignment, and returns its partitions of existing topics.
   * Returns none if it cannot be parsed.
   */
  static Set<PartitionId> parseAssignment(Bytes assignment, ClusterImage image) {
    if (assignment.size() == 0) {
      return Set.of();
    }
    try {
      return toPartitionIds(
          ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(assignment.array())).partitions(),
          image);
    } catch (SchemaException | BufferUnderflowException e) {
      // The member's partitions are unknown. It will get a new assignment.
      return Set.of();
    }
  }

  /** Converts partitions from topic names to topic IDs, leaving out topics that do not exist. */
  static Set<PartitionId> toPartitionIds(
      Collection<TopicPartition> partitions, ClusterImage image) {
    Set<PartitionId> ids = new TreeSet<>();
    for (TopicPartition partition : partitions) {
      image
          .topicByName(partition.topic())
          .map(TopicImage::id)
          .ifPresent(topic -> ids.add(new PartitionId(topic, partition.partition())));
    }
    return ids;
  }

  /**
   * Serializes partitions as a classic consumer assignment, in the format version that the member's
   * first protocol uses.
   */
  static Bytes serializeAssignment(
      Collection<PartitionId> partitions, List<Protocol> protocols, ClusterImage image) {
    List<TopicPartition> named = new ArrayList<>();
    for (PartitionId each : partitions) {
      image
          .topicById(each.topic())
          .ifPresent(topic -> named.add(new TopicPartition(topic.name(), each.number())));
    }
    short version =
        ConsumerProtocol.deserializeVersion(
            ByteBuffer.wrap(protocols.getFirst().metadata().array()));
    return Bytes.of(
        Utils.toArray(
            ConsumerProtocol.serializeAssignment(
                new ConsumerPartitionAssignor.Assignment(named), version)));
  }
}
