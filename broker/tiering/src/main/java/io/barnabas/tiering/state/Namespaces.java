package io.barnabas.tiering.state;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A namespace is a cluster's folder in the bucket. Its name has the id of the topic that lists its
 * segments, so a cluster without that list never takes them for orphans, whatever its cluster id.
 */
public final class Namespaces {
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,200}\\.[\\w-]{22}");

  private Namespaces() {}

  /** Empty until the cluster first uses tiered storage. */
  public static Optional<String> of(ClusterImage image) {
    return image
        .topicByName(RemoteSegmentsTopic.NAME)
        .map(topic -> image.clusterId().replaceAll("[^\\w-]", "_") + "." + topic.id());
  }

  public static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }
}
