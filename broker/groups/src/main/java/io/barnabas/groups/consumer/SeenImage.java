package io.barnabas.groups.consumer;

import io.barnabas.metadata.ClusterImage;
import java.util.Set;

/**
 * The image with which a group's topics were resolved last. Two of these are equal only if they are
 * the same object: a comparison would cost more than resolving the topics again.
 */
final class SeenImage {
  private final ClusterImage image;
  private final Set<String> regexes;

  private SeenImage(ClusterImage image, Set<String> regexes) {
    this.image = image;
    this.regexes = Set.copyOf(regexes);
  }

  /**
   * Notes an image.
   *
   * @param regexes the regular expressions that all topic names in the image were compared with
   */
  static SeenImage at(ClusterImage image, Set<String> regexes) {
    return new SeenImage(image, regexes);
  }

  @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
  boolean isComparedWith(String regex, ClusterImage now) {
    return regexes.contains(regex) && image.security().acls() == now.security().acls();
  }

  ClusterImage image() {
    return image;
  }

  /** Whether neither topics nor brokers have changed since. */
  @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
  boolean isStill(ClusterImage now) {
    return image.topics() == now.topics() && image.brokers() == now.brokers();
  }
}
