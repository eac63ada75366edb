package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.security.AllowedOperations;
import io.barnabas.admin.topics.TopicConfigs;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Some topics as the cluster has them, in the terms of a declaration. */
final class LiveTopics {
  private final Map<String, KafkaFuture<TopicDescription>> descriptions;
  private final TopicConfigs configs;
  private final Map<TopicPartition, PartitionReassignment> moving = new HashMap<>();

  /** Reads the moves before and after the topics, so that none that begins or ends is missed. */
  LiveTopics(Admin admin, Collection<String> names) {
    boolean seesMoves =
        AllowedOperations.onCluster(admin).operations().contains(AclOperation.DESCRIBE);
    if (seesMoves) {
      moving.putAll(Blocking.await(admin.listPartitionReassignments().reassignments()));
    }
    descriptions = admin.describeTopics(names).topicNameValues();
    configs = TopicConfigs.read(admin, names);
    if (seesMoves) {
      moving.putAll(Blocking.await(admin.listPartitionReassignments().reassignments()));
    }
  }

  /** Returns a topic if it exists. Throws if the ACLs hide whether it does. */
  Optional<TopicDescription> find(String name) {
    try {
      return Optional.of(Blocking.await(descriptions, name));
    } catch (UnknownTopicOrPartitionException _) {
      return Optional.empty();
    }
  }

  /** The settings that a topic does not inherit, without the throttles of moves. */
  Map<String, String> ownSettings(String name) {
    Config config = configs.byTopic().get(name);
    if (config == null) {
      throw new AdminException(
          "The settings of %s cannot be read. You need the operation describe-configs on it."
              .formatted(name));
    }
    Map<String, String> own = new TreeMap<>();
    for (ConfigEntry entry : config.entries()) {
      if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
          && !Names.isThrottle(entry.name())) {
        own.put(entry.name(), entry.value());
      }
    }
    return own;
  }

  /**
   * The replica counts of a topic's partitions. A moving partition has the counts before and after
   * its move, so a move that only replaces a replica makes no difference.
   */
  SortedSet<Integer> replicaCounts(TopicDescription topic) {
    SortedSet<Integer> counts = new TreeSet<>();
    for (TopicPartitionInfo partition : topic.partitions()) {
      var move = moving.get(new TopicPartition(topic.name(), partition.partition()));
      if (move == null) {
        counts.add(partition.replicas().size());
      } else {
        counts.add(move.replicas().size() - move.addingReplicas().size());
        counts.add(move.replicas().size() - move.removingReplicas().size());
      }
    }
    return counts;
  }
}
