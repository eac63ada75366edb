package io.barnabas.tiering.state;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Names namespaces, which are the clusters' folders in the bucket. A name includes the ID of the
 * topic that lists the segments, so a cluster without that list never mistakes them for orphans,
 * whatever its cluster ID.
 */
public final class Namespaces {
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,200}\\.[\\w-]{22}");

  private Namespaces() {}

  /**
   * Returns the name of this cluster's folder in the bucket, or empty until the cluster first uses
   * tiered storage.
   */
  public static Optional<String> of(ClusterImage image) {
    return image
        .topicByName(RemoteSegmentsTopic.NAME)
        .map(topic -> image.clusterId().replaceAll("[^\\w-]", "_") + "." + topic.id());
  }

  public static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }
}
