package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The defaults for all nodes of a cluster. Once it has three brokers, a record is on two of three
 * before it is acknowledged.
 *
 * <p>The minimum of in-sync replicas is a setting of the cluster, not of a node's file, because the
 * controller must use the same number as the leaders. While fewer are in sync, the replicas that
 * left stay eligible to lead.
 */
public final class ClusterDefaults {
  private static final int ENOUGH_BROKERS = 3;
  private static final int REPLICATION_FACTOR = 3;
  private static final String MIN_INSYNC_REPLICAS = "2";
  private static final String FORMER_MIN_INSYNC_REPLICAS = "1";
  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  private ClusterDefaults() {}

  /**
   * The first metadata records of a new active controller.
   *
   * @param minInsyncReplicas the value in the controller's own file, if it has one. It counts only
   *     as long as the cluster has no such setting
   * @param unclean whether elections may be unclean, in the same way
   */
  public static List<MetadataRecord> atActivation(
      ClusterImage image, Optional<String> minInsyncReplicas, Optional<String> unclean) {
    List<MetadataRecord> records =
        new ArrayList<>(
            minInsyncReplicas.isPresent() && !isSet(image)
                ? List.of(changed(Elections.MIN_INSYNC_REPLICAS, minInsyncReplicas.get()))
                : ofBrokers(image));
    if (unclean.isPresent() && !image.configsOf(ALL_BROKERS).containsKey(Elections.UNCLEAN)) {
      records.add(changed(Elections.UNCLEAN, unclean.get()));
    }
    records.addAll(Elections.afterSettings(image, records));
    return records;
  }

  /** The defaults that change because the cluster has enough brokers now. */
  public static List<MetadataRecord> ofBrokers(ClusterImage image) {
    if (!hasEnoughBrokers(image) || isSet(image)) {
      return List.of();
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (String name : new TreeSet<>(image.topicIds().keySet())) {
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
      if (keepsMinimum(image.topicByName(name).orElseThrow())
          && !image.configsOf(topic).containsKey(Elections.MIN_INSYNC_REPLICAS)) {
        records.add(
            new MetadataRecord.ConfigChanged(
                topic, Elections.MIN_INSYNC_REPLICAS, Optional.of(FORMER_MIN_INSYNC_REPLICAS)));
      }
    }
    records.add(changed(Elections.MIN_INSYNC_REPLICAS, MIN_INSYNC_REPLICAS));
    return List.copyOf(records);
  }

  /**
   * With the new minimum, a partition with two replicas would refuse acks=all during each restart.
   * Internal topics take the new minimum, because the balancer gives them a third replica.
   */
  private static boolean keepsMinimum(TopicImage topic) {
    return !TopicImage.isInternal(topic.name())
        && topic.partitions().values().stream()
            .anyMatch(each -> each.replicas().size() - each.removingReplicas().size() == 2);
  }

  private static boolean isSet(ClusterImage image) {
    return minInsyncReplicas(image).isPresent();
  }

  /** How many replicas must be in sync where a topic does not say; empty if nothing says so. */
  public static Optional<String> minInsyncReplicas(ClusterImage image) {
    return Optional.ofNullable(image.configsOf(ALL_BROKERS).get(Elections.MIN_INSYNC_REPLICAS));
  }

  private static MetadataRecord changed(String name, String value) {
    return new MetadataRecord.ConfigChanged(ALL_BROKERS, name, Optional.of(value));
  }

  private static boolean hasEnoughBrokers(ClusterImage image) {
    return image.brokers().size() >= ENOUGH_BROKERS;
  }

  /** How many replicas a new topic gets. Fenced brokers count, too. */
  public static int replicationFactor(ClusterImage image) {
    return hasEnoughBrokers(image) ? REPLICATION_FACTOR : 1;
  }
}
