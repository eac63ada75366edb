package io.barnabas.coordinator.group.share;

import io.barnabas.metadata.ClusterImage;

/**
 * The settings in effect for one share group.
 *
 * @param maxSize group.share.max.size
 */
public record ShareLimits(int sessionTimeoutMs, int heartbeatIntervalMs, int maxSize) {
  /** Combines a group's own settings with the broker's. */
  @FunctionalInterface
  public interface Lookup {
    ShareLimits of(ClusterImage image, String group);
  }
}
