package io.barnabas.server;

import io.barnabas.api.StartupException;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Refuses to start a node whose release does not fit the cluster. The active controller refuses
 * brokers, but a node that is alone or only a controller has to check that itself.
 */
final class ReleaseCheck {
  private ReleaseCheck() {}

  /**
   * Compares the cluster's features with those of this release.
   *
   * @throws StartupException if the cluster uses what this release does not know
   */
  static void run(ClusterImage image) throws StartupException {
    try {
      Features.checkSupport(image);
    } catch (UnsupportedVersionException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }
}
