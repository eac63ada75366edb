package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the node that keeps the cluster from upgrading to a newer {@code barnabas.version}. */
public final class UpgradeObstacle {
  private UpgradeObstacle() {}

  /**
   * Returns a sentence for the operator about the first node that blocks the upgrade; empty if none
   * does. A node blocks it by running an older release. So does a fenced broker: it may have to be
   * downgraded, and cannot show that it runs well with the new release.
   */
  public static Optional<String> find(ClusterImage image) {
    for (Map.Entry<String, List<FeatureRange>> node : supportedFeaturesByNode(image).entrySet()) {
      if (!supports(node.getValue(), Features.RELEASE, Features.newestRelease())) {
        return Optional.of("%s runs an older release.".formatted(node.getKey()));
      }
    }
    return image.brokers().values().stream()
        .filter(BrokerImage::fenced)
        .map(BrokerImage::id)
        .min(Integer::compare)
        .map("Broker %s is fenced."::formatted);
  }

  /**
   * Returns the feature levels that each registered node supports, by a display name such as
   * "Broker 1", with controllers first.
   */
  static Map<String, List<FeatureRange>> supportedFeaturesByNode(ClusterImage image) {
    Map<String, List<FeatureRange>> nodes = new LinkedHashMap<>();
    new TreeMap<>(image.controllers())
        .forEach((id, controller) -> {
          if (!isActiveBroker(image, id)) {
            nodes.put("Controller " + id, controller.features());
          }
        });
    new TreeMap<>(image.brokers())
        .forEach((id, broker) -> nodes.put("Broker " + id, broker.features()));
    return nodes;
  }

  /**
   * Returns whether a node is an unfenced broker. Its broker registration is then the one to trust
   * for feature levels, because a controller registration stays when a node drops that role.
   */
  private static boolean isActiveBroker(ClusterImage image, int node) {
    return image.broker(node).filter(broker -> !broker.fenced()).isPresent();
  }

  private static boolean supports(List<FeatureRange> said, String feature, short level) {
    FeatureRange range = range(said, feature);
    return level >= range.minLevel() && level <= range.maxLevel();
  }

  /**
   * Returns the levels of a feature that a node supports, given the ranges that it reported. A node
   * that reported no features counts as running this release.
   */
  static FeatureRange range(List<FeatureRange> said, String feature) {
    return Features.find(said.isEmpty() ? Features.supported() : said, feature)
        .orElse(new FeatureRange(feature, (short) 0, (short) 0));
  }
}
