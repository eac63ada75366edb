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
 * The cluster-wide defaults for replication. Once the cluster has three brokers, new topics get
 * three replicas, and min.insync.replicas becomes 2.
 *
 * <p>min.insync.replicas is a setting of the cluster, not of a node's file, because the controller
 * must use the same number as the leaders. While fewer replicas are in sync, those that have left
 * the ISR stay eligible to lead.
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
   * Returns the records that set missing cluster-wide defaults when a controller becomes active.
   *
   * @param minInsyncReplicas the value in the controller's own file, if any. It is used only if the
   *     cluster has no such setting yet
   * @param unclean the file's value of unclean.leader.election.enable, which is used in the same
   *     way
   */
  public static List<MetadataRecord> recordsAtActivation(
      ClusterImage image, Optional<String> minInsyncReplicas, Optional<String> unclean) {
    List<MetadataRecord> records =
        new ArrayList<>(
            minInsyncReplicas.isPresent() && !isSet(image)
                ? List.of(changed(Elections.MIN_INSYNC_REPLICAS, minInsyncReplicas.get()))
                : recordsForBrokerCount(image));
    if (unclean.isPresent() && !image.configsOf(ALL_BROKERS).containsKey(Elections.UNCLEAN)) {
      records.add(changed(Elections.UNCLEAN, unclean.get()));
    }
    records.addAll(Elections.afterSettings(image, records));
    return records;
  }

  /**
   * Returns the records that set the default min.insync.replicas to 2 if the cluster has three
   * brokers and no such setting yet. Existing topics with two replicas get 1 as their own setting.
   */
  public static List<MetadataRecord> recordsForBrokerCount(ClusterImage image) {
    if (!hasEnoughBrokers(image) || isSet(image)) {
      return List.of();
    }
    List<MetadataRecord> records = new ArrayList<>();
    for (String name : new TreeSet<>(image.topicIds().keySet())) {
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
      if (keepsFormerMinInsyncReplicas(image.topicByName(name).orElseThrow())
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
   * Returns whether a topic must keep min.insync.replicas=1 when the default rises. With the new
   * default, a partition with two replicas would refuse acks=all during each restart. Internal
   * topics use the new default, because the balancer gives them a third replica.
   */
  private static boolean keepsFormerMinInsyncReplicas(TopicImage topic) {
    return !TopicImage.isInternal(topic.name())
        && topic.partitions().values().stream()
            .anyMatch(each -> each.replicas().size() - each.removingReplicas().size() == 2);
  }

  private static boolean isSet(ClusterImage image) {
    return minInsyncReplicas(image).isPresent();
  }

  /** Returns the cluster-wide default of min.insync.replicas; empty if it is not set. */
  public static Optional<String> minInsyncReplicas(ClusterImage image) {
    return Optional.ofNullable(image.configsOf(ALL_BROKERS).get(Elections.MIN_INSYNC_REPLICAS));
  }

  private static MetadataRecord changed(String name, String value) {
    return new MetadataRecord.ConfigChanged(ALL_BROKERS, name, Optional.of(value));
  }

  private static boolean hasEnoughBrokers(ClusterImage image) {
    return image.brokers().size() >= ENOUGH_BROKERS;
  }

  /**
   * Returns the default replication factor of new topics: 3 if at least three brokers are
   * registered, including fenced ones, and otherwise 1.
   */
  public static int replicationFactor(ClusterImage image) {
    return hasEnoughBrokers(image) ? REPLICATION_FACTOR : 1;
  }
}
