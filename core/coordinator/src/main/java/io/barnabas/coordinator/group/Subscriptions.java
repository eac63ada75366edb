package io.barnabas.coordinator.group;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.protocol.types.SchemaException;

/**
 * The topics to which a group's consumers have subscribed. Classic consumers name them only in the
 * metadata of their protocols.
 */
final class Subscriptions {
  private Subscriptions() {}

  /**
   * The topics of all members; empty if the members are no consumers, or one of them names no
   * subscription.
   */
  static Optional<Set<String>> of(Group group) {
    return switch (group) {
      case ClassicGroup classic -> of(classic);
      case ConsumerGroup consumer -> Optional.of(consumer.topics());
      case StreamsGroup streams -> Optional.of(streams.readers().keySet());
    };
  }

  private static Optional<Set<String>> of(ClassicGroup group) {
    if (!group.isConsumerGroup() || group.protocol().isEmpty()) {
      return Optional.empty();
    }
    Set<String> topics = new HashSet<>();
    for (ClassicMember member : group.members().values()) {
      try {
        topics.addAll(
            ConsumerProtocol.deserializeSubscription(
                    ByteBuffer.wrap(group.metadataOf(member).array()))
                .topics());
      } catch (SchemaException e) {
        // The client uses a format of its own, so its topics are unknown.
        return Optional.empty();
      }
    }
    return Optional.of(topics);
  }
}
