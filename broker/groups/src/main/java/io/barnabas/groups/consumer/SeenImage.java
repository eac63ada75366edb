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
   * Records the metadata image with which a group's topics were resolved.
   *
   * @param regexes the regular expressions that were matched against all topic names in the image
   */
  static SeenImage at(ClusterImage image, Set<String> regexes) {
    return new SeenImage(image, regexes);
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged part of the image is the same object.
  boolean isRegexResolved(String regex, ClusterImage now) {
    return regexes.contains(regex) && image.security().acls() == now.security().acls();
  }

  ClusterImage image() {
    return image;
  }

  /**
   * Returns whether the given metadata image has the same topics and brokers as the recorded one.
   */
  @SuppressWarnings("ReferenceEquality") // An unchanged part of the image is the same object.
  boolean hasSameTopicsAndBrokers(ClusterImage now) {
    return image.topics() == now.topics() && image.brokers() == now.brokers();
  }
}
