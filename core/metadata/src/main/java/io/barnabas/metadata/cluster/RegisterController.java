package io.barnabas.metadata.cluster;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.FeatureLevels;
import io.barnabas.metadata.MetadataRecord;
import java.util.List;

/** A node that may become the active controller reports its addresses and its features. */
public record RegisterController(MetadataRecord.ControllerImage controller)
    implements Command<RegisterController.Registered> {

  @Override
  public boolean isMembers() {
    return true;
  }

  /**
   * Nothing changes if all of it is known.
   *
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if it does not support the
   *     cluster's features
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
