package io.barnabas.queues.group;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.settings.NodeSettings;

/**
 * The settings in effect for one share group.
 *
 * @param maxSize group.share.max.size
 */
record ShareLimits(int sessionTimeoutMs, int heartbeatIntervalMs, int maxSize) {
  /** Combines a group's own settings with the broker's. */
  @FunctionalInterface
  interface Lookup {
    ShareLimits of(ClusterImage image, String group);
  }

  static ShareLimits of(NodeSettings settings, ClusterImage image, String group) {
    ShareGroupConfig config = ShareGroupConfig.of(settings, image, group);
    return new ShareLimits(
        config.sessionTimeoutMs(),
        config.heartbeatIntervalMs(),
        settings.get(ShareSettings.MAX_SIZE));
  }
}
