package io.barnabas.metadata;

import io.barnabas.metadata.MetadataRecord.FeatureRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Checks whether nodes support the features that the cluster uses. */
public final class FeatureLevels {
  private FeatureLevels() {}

  /**
   * Checks that a node supports the levels of all features that the cluster uses. A feature that
   * the node does not list counts as supported only at level 0.
   *
   * @param kind the kind of node, such as "broker", for the error message
   * @param ranges the levels that the node supports; if empty, nothing is checked
   * @throws UnsupportedVersionException with a message for the node's operator
   */
  public static void checkSupport(String kind, Map<String, Short> used, List<FeatureRange> ranges) {
    if (ranges.isEmpty()) {
      return;
    }
    new TreeMap<>(used)
        .forEach((feature, level) -> {
          FeatureRange range =
              ranges.stream()
                  .filter(each -> each.name().equals(feature))
                  .findFirst()
                  .orElse(new FeatureRange(feature, (short) 0, (short) 0));
          if (feature.equals(Features.RELEASE)) {
            checkRelease(kind, level, range);
          } else if (level < range.minLevel() || level > range.maxLevel()) {
            throw new UnsupportedVersionException(
                ("Unable to register because the %s does not support finalized version %s of"
                        + " %s. The %s wants a version between %s and %s, inclusive.")
                    .formatted(kind, level, feature, kind, range.minLevel(), range.maxLevel()));
          }
        });
  }

  private static void checkRelease(String kind, short level, FeatureRange range) {
    if (level > range.maxLevel()) {
      throw new UnsupportedVersionException(
          ("The release of the %s is too old: the cluster is at %s %s, and the %s knows levels up"
                  + " to %s. Start the release that the other nodes run.")
              .formatted(kind, Features.RELEASE, level, kind, range.maxLevel()));
    } else if (level < range.minLevel()) {
      throw new UnsupportedVersionException(
          ("The release of the %s is too new: the cluster is at %s %s, and the %s knows levels from"
                  + " %s on. Upgrade all nodes to a release in between first, and raise %s there.")
              .formatted(kind, Features.RELEASE, level, kind, range.minLevel(), Features.RELEASE));
    }
  }
}
