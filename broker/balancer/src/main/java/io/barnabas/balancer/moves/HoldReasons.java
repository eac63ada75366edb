package io.barnabas.balancer.moves;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.TopicImage;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The states of a cluster in which the balancer begins nothing by itself. */
public final class HoldReasons {
  private HoldReasons() {}

  /**
   * Returns the reason why the balancer must not start its own moves (a pause, too many absent
   * brokers, or a rolling upgrade), or empty if it may.
   */
  public static Optional<Cause> of(ClusterImage image) {
    if (image.balancer().isPaused()) {
      return Optional.of(Cause.of(Cause.Type.BALANCER_PAUSED));
    }
    int away = absentWithReplicas(image).size();
    long present = image.brokers().values().stream().filter(BrokerImage::isActive).count();
    if (away > 1 && 3L * away >= away + present) {
      return Optional.of(Cause.of(Cause.Type.BROKERS_AWAY));
    }
    return runsSeveralReleases(image)
        ? Optional.of(Cause.of(Cause.Type.UPGRADE_UNDER_WAY))
        : Optional.empty();
  }

  /**
   * Returns the brokers that have replicas but are inactive or unregistered. A broker whose
   * replicas have all been replaced is not included.
   */
  public static Set<Integer> absentWithReplicas(ClusterImage image) {
    Set<Integer> assigned = new HashSet<>();
    for (TopicImage topic : image.topics().values()) {
      topic.partitions().values().forEach(partition -> assigned.addAll(partition.replicas()));
    }
    assigned.removeIf(id -> image.broker(id).filter(BrokerImage::isActive).isPresent());
    return new TreeSet<>(assigned);
  }

  /**
   * Returns whether the unfenced brokers run different releases, as in a rolling upgrade. Fenced
   * brokers are ignored, because a permanently lost one would block the balancer forever.
   */
  public static boolean runsSeveralReleases(ClusterImage image) {
    return image.brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .flatMap(broker -> Features.find(broker.features(), Features.RELEASE).stream())
            .map(range -> range.maxLevel())
            .distinct()
            .count()
        > 1;
  }
}
