package io.barnabas.admin.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.TopicConfigs;
import io.barnabas.admin.units.Amounts;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Tells in which partition of a topic a key lives, from the records that the topic has. Client
 * libraries hash keys differently, and a record in another partition neither replaces nor deletes
 * the earlier records of its key.
 */
public final class KeyPlacement {
  private final String topic;
  private final int partitions;
  private final boolean isCompacted;
  private final KeySampler.Sample sample;
  private final List<Partitioner> fitting;

  /**
   * The partitioner for one key.
   *
   * @param doubt a sentence that says why the key's earlier records may be elsewhere
   */
  public record Choice(Partitioner partitioner, Optional<String> doubt) {}

  KeyPlacement(String topic, int partitions, boolean isCompacted, KeySampler.Sample sample) {
    this.topic = topic;
    this.partitions = partitions;
    this.isCompacted = isCompacted;
    this.sample = sample;
    fitting = Arrays.stream(Partitioner.values()).filter(it -> fits(it) == sample.keys()).toList();
  }

  /** Samples a topic. The caller closes the clients. */
  public static KeyPlacement read(Admin admin, NodeClient client, String topic) {
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    TopicDescription description =
        Blocking.await(admin.describeTopics(List.of(topic), options).topicNameValues(), topic);
    boolean isCompacted =
        description.authorizedOperations().contains(AclOperation.DESCRIBE_CONFIGS)
            && TopicConfigs.read(admin, List.of(topic)).hasPolicy(topic, "compact");
    return new KeyPlacement(
        topic,
        description.partitions().size(),
        isCompacted,
        KeySampler.take(admin, client, description));
  }

  /** Whether the topic is compacted; false if the caller may not read its settings. */
  public boolean isCompacted() {
    return isCompacted;
  }

  /** The partitioners that agree with every sampled record; all if no key was sampled. */
  public List<Partitioner> fitting() {
    return fitting;
  }

  /**
   * Chooses the partitioner for a key. In doubt that is the first one that fits, or else the Java
   * client's.
   *
   * @param remedy the sentence that tells the user how to choose the partition
   * @throws AdminException if there is doubt, and the record is to replace or delete earlier ones
   */
  public Choice choose(byte[] key, boolean isTombstone, String remedy) {
    Optional<String> doubt =
        doubt(key)
            .map(reason ->
                "The partition of a key in %s is uncertain: %s. %s"
                    .formatted(topic, reason, remedy));
    if (doubt.isPresent() && (isCompacted || isTombstone)) {
      throw new AdminException(doubt.get());
    }
    return new Choice(fitting.isEmpty() ? Partitioner.murmur2 : fitting.getFirst(), doubt);
  }

  private Optional<String> doubt(byte[] key) {
    if (fitting.isEmpty()) {
      List<String> counts =
          Arrays.stream(Partitioner.values()).map(it -> it + " fits " + fits(it)).toList();
      return Optional.of(
          "of %s, %s. Partitions were added, or producers use different or custom partitioners"
              .formatted(Amounts.count(sample.keys(), "sampled record"), Amounts.list(counts)));
    }
    // If the sample is complete, a key on which the fitting partitioners differ is a new key.
    if (fitting.size() == 1 || sample.isComplete() || agreeOn(key)) {
      return Optional.empty();
    }
    return sample.keys() == 0
        ? sample.obstacle()
        : Optional.of("the sampled keys fit " + Amounts.list(fitting) + " alike");
  }

  private boolean agreeOn(byte[] key) {
    return fitting.stream().map(it -> it.partitionOf(key, partitions)).distinct().count() == 1;
  }

  private int fits(Partitioner partitioner) {
    return sample.fits().getOrDefault(partitioner, 0);
  }
}
