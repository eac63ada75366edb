package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.security.AllowedOperations;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.topics.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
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
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Some topics as the cluster has them, in the terms of a declaration. */
final class LiveTopics {
  private final Map<String, KafkaFuture<TopicDescription>> descriptions = new HashMap<>();
  private final Map<String, Map<String, String>> ownSettings = new HashMap<>();
  private final Map<TopicPartition, PartitionReassignment> moving = new HashMap<>();

  /** Reads the moves before and after the topics, so that none that begins or ends is missed. */
  LiveTopics(Admin admin, List<String> names, Batches batches) {
    boolean seesMoves =
        AllowedOperations.onCluster(admin).operations().contains(AclOperation.DESCRIBE);
    if (seesMoves) {
      moving.putAll(Blocking.await(admin.listPartitionReassignments().reassignments()));
    }
    batches.forEach("Reading topics", names, batch -> read(admin, batch));
    if (seesMoves) {
      moving.putAll(Blocking.await(admin.listPartitionReassignments().reassignments()));
    }
  }

  private void read(Admin admin, List<String> names) {
    var described = admin.describeTopics(names).topicNameValues();
    descriptions.putAll(described);
    List<String> existing = new ArrayList<>();
    for (String name : names) {
      try {
        existing.add(Blocking.await(described, name).name());
      } catch (UnknownTopicOrPartitionException | AuthorizationException _) {
        // The method find tells these apart.
      }
    }
    TopicConfigs.read(admin, existing)
        .byTopic()
        .forEach((name, config) -> ownSettings.put(name, ownIn(config)));
  }

  private static Map<String, String> ownIn(Config config) {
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
   * Checks that topics still have the IDs with which they were described.
   *
   * @throws AdminException if one was deleted and created again
   */
  static void requireSame(Admin admin, List<TopicDescription> topics) {
    for (List<TopicDescription> batch : Batches.split(topics, _ -> 1)) {
      List<String> names = batch.stream().map(TopicDescription::name).toList();
      var now = admin.describeTopics(names).topicNameValues();
      batch.forEach(it -> Topics.requireSame(Blocking.await(now, it.name()), it.topicId()));
    }
  }

  /** Returns a topic if it exists. Throws if the ACLs hide whether it does. */
  Optional<TopicDescription> find(String name) {
    try {
      return Optional.of(Blocking.await(descriptions, name));
    } catch (UnknownTopicOrPartitionException _) {
      return Optional.empty();
    } catch (AuthorizationException e) {
      throw new AdminException(
          ErrorMessages.of(e) + " You need the operation describe on this topic.", e);
    }
  }

  /** The settings that a topic does not inherit, without the throttles of moves. */
  Map<String, String> ownSettings(String name) {
    Map<String, String> own = ownSettings.get(name);
    if (own == null) {
      throw new AdminException(
          "The settings of %s cannot be read. You need the operation describe-configs on it."
              .formatted(name));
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
