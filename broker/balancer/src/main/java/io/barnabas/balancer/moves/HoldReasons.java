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

  /** Why the balancer holds still; empty if it need not. */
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
   * The brokers that have replicas but are not active, or are no members. One whose replicas have
   * all been replaced is not missed any more.
   */
  public static Set<Integer> absentWithReplicas(ClusterImage image) {
    Set<Integer> assigned = new HashSet<>();
    for (TopicImage topic : image.topics().values()) {
      topic.partitions().values().forEach(partition -> assigned.addAll(partition.replicas()));
    }
    assigned.removeIf(id -> image.broker(id).filter(BrokerImage::isActive).isPresent());
    return new TreeSet<>(assigned);
  }

  /** A fenced broker does not count: one that is lost for good would hold the balancer forever. */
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
