package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.FeatureLevels;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;

/**
 * The command that registers a node that may become the active controller, with its addresses and
 * supported features.
 */
public record RegisterController(MetadataRecord.ControllerImage controller)
    implements Command<RegisterController.Registered> {

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  /**
   * Registers the controller. There are no records if the same registration already exists.
   *
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if the controller does not
   *     support the cluster's features
   */
  @Override
  public Decision<Registered> decide(ClusterImage image, long nowMs) {
    FeatureLevels.checkSupport("controller", image.features(), controller.features());
    boolean known = controller.equals(image.controllers().get(controller.id()));
    return new Decision<>(
        known ? List.of() : List.of(new MetadataRecord.ControllerRegistered(controller)),
        new Registered());
  }

  public record Registered() {}
}
