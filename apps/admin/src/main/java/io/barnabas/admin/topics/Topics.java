package io.barnabas.admin.topics;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Creates, grows and deletes topics. */
public final class Topics {
  private static final long PAUSE_MS = 250;

  private Topics() {}

  /**
   * A topic that was created. Without DescribeConfigs on it, the response has no details, so the ID
   * is empty, and so are the numbers that were left to the cluster's defaults.
   */
  public record Created(
      String topic, Optional<Uuid> id, Optional<Integer> partitions, Optional<Integer> replicas) {
    /** Returns a sentence such as "Created orders: 3 partitions, 1 replica." */
    public String sentence() {
      String numbers =
          Stream.of(
                  partitions.map(it -> Amounts.count(it, "partition")),
                  replicas.map(it -> Amounts.count(it, "replica")))
              .flatMap(Optional::stream)
              .collect(Collectors.joining(", "));
      return "Created %s%s.".formatted(topic, numbers.isEmpty() ? "" : ": " + numbers);
    }
  }

  public record Grown(String topic, int partitions) {}

  /** Begins to create topics. Empty numbers stand for the cluster's defaults. */
  public static Outcomes<Created> create(
      Admin admin,
      List<String> names,
      Optional<Integer> partitions,
      Optional<Short> replicas,
      Map<String, String> settings) {
    Map<String, String> configs = ResourceSettings.convertUnits(settings);
    CreateTopicsResult created =
        admin.createTopics(
            names.stream()
                .map(name -> new NewTopic(name, partitions, replicas).configs(configs))
                .toList());
    return name -> {
      Blocking.await(created.values(), name);
      try {
        return new Created(
            name,
            Optional.of(Blocking.await(created.topicId(name))),
            Optional.of(Blocking.await(created.numPartitions(name))),
            Optional.of(Blocking.await(created.replicationFactor(name))));
      } catch (TopicAuthorizationException _) {
        return new Created(name, Optional.empty(), partitions, replicas.map(Short::intValue));
      }
    };
  }

  /** Adds partitions to a topic, up to this total. */
  public static Grown addPartitions(Admin admin, String name, int total) {
    Blocking.await(admin.createPartitions(Map.of(name, NewPartitions.increaseTo(total))).all());
    return new Grown(name, total);
  }

  /** Begins to delete topics. Each outcome is the topic's name. */
  public static Outcomes<String> delete(Admin admin, List<String> names, boolean allowsInternal) {
    if (!allowsInternal) {
      refuseInternal(names);
    }
    Map<String, KafkaFuture<Void>> deleted = admin.deleteTopics(names).topicNameValues();
    return name -> {
      Blocking.await(deleted, name);
      return name;
    };
  }

  /**
   * Checks that none of these topics is internal.
   *
   * @throws AdminException if one is
   */
  static void refuseInternal(Collection<String> topics) {
    List<String> internal =
        topics.stream().filter(TopicImage::isInternal).distinct().sorted().toList();
    if (!internal.isEmpty()) {
      throw new AdminException(
          ("Internal topics hold the state of groups, transactions and tiered storage: %s."
                  + " Nothing was deleted. To delete anyway, add --force.")
              .formatted(String.join(", ", internal)));
    }
  }

  /**
   * Describes one topic.
   *
   * @throws AdminException if there is no such topic
   */
  public static TopicDescription describe(Admin admin, String name) {
    try {
      return Blocking.await(admin.describeTopics(List.of(name)).topicNameValues(), name);
    } catch (UnknownTopicOrPartitionException e) {
      throw new AdminException("There is no topic " + name + ".", e);
    }
  }

  /**
   * Checks that a topic still has the ID that the user saw earlier.
   *
   * @throws AdminException if it was deleted and created again
   */
  public static void requireSame(TopicDescription topic, Uuid seenId) {
    if (!topic.topicId().equals(seenId)) {
      throw new AdminException(
          "The topic %s was deleted and created again meanwhile: start again."
              .formatted(topic.name()));
    }
  }

  /** Describes all topics that the principal may see. */
  public static List<TopicDescription> describeAll(Admin admin) {
    return describeUnlessDeleted(admin, names(admin, true));
  }

  /**
   * Describes topics that a broker has listed. A topic that the responding broker does not have may
   * be new rather than deleted, so it is left out only after that broker has had time to catch up.
   */
  private static List<TopicDescription> describeUnlessDeleted(Admin admin, Set<String> names) {
    Set<String> unknown = new HashSet<>(names);
    List<TopicDescription> all = new ArrayList<>();
    for (long waitedMs = 0; ; waitedMs += PAUSE_MS) {
      for (TopicDescription topic : describeExisting(admin, unknown)) {
        unknown.remove(topic.name());
        all.add(topic);
      }
      if (unknown.isEmpty() || waitedMs >= Brokers.METADATA_LAG_MS) {
        return all;
      }
      Blocking.sleep(PAUSE_MS);
    }
  }

  public static Set<String> names(Admin admin, boolean withInternal) {
    return Blocking.await(
        admin.listTopics(new ListTopicsOptions().listInternal(withInternal)).names());
  }

  /**
   * Describes the named topics, and leaves out those that are not in the responding broker's
   * metadata.
   */
  public static List<TopicDescription> describeExisting(Admin admin, Set<String> names) {
    return LedPartitions.awaitExistingTopics(
        admin.describeTopics(names).topicNameValues().values());
  }

  /** Whether a partition has a leader. Kafka's client has two ways to say that it has none. */
  public static boolean hasLeader(TopicPartitionInfo partition) {
    return partition.leader() != null && !partition.leader().isEmpty();
  }
}
