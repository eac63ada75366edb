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

/** Finds the node that keeps the cluster from going to a newer {@code barnabas.version}. */
public final class UpgradeObstacle {
  private UpgradeObstacle() {}

  /**
   * The first such node, as a sentence for the operator. A fenced broker is one too: it may have to
   * go back to the release before, and it cannot show that it runs well with the new one.
   */
  public static Optional<String> in(ClusterImage image) {
    for (Map.Entry<String, List<FeatureRange>> node : nodes(image).entrySet()) {
      if (!supports(node.getValue(), Features.RELEASE, Features.newestRelease())) {
        return Optional.of("%s runs an older one.".formatted(node.getKey()));
      }
    }
    return image.brokers().values().stream()
        .filter(BrokerImage::fenced)
        .map(BrokerImage::id)
        .min(Integer::compare)
        .map("Broker %s is fenced."::formatted);
  }

  /** The registered nodes by their names, controllers first, with the levels that each supports. */
  static Map<String, List<FeatureRange>> nodes(ClusterImage image) {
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
   * The broker's registration has such a node's levels. Its registration as a controller may be
   * old: it stays when a node gives up that role.
   */
  private static boolean isActiveBroker(ClusterImage image, int node) {
    return image.broker(node).filter(broker -> !broker.fenced()).isPresent();
  }

  private static boolean supports(List<FeatureRange> said, String feature, short level) {
    FeatureRange range = range(said, feature);
    return level >= range.minLevel() && level <= range.maxLevel();
  }

  /**
   * The levels of a feature that a node supports. A node that names no features is of this release.
   */
  static FeatureRange range(List<FeatureRange> said, String feature) {
    return Features.find(said.isEmpty() ? Features.supported() : said, feature)
        .orElse(new FeatureRange(feature, (short) 0, (short) 0));
  }
}
