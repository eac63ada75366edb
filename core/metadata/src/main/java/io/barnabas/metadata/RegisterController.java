package io.barnabas.metadata;

import java.util.List;

/** A node that may become the active controller reports its addresses and its features. */
public record RegisterController(Fact.ControllerImage controller)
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
        known ? List.of() : List.of(new Fact.ControllerRegistered(controller)), new Registered());
  }

  /** The controller is known. */
  public record Registered() {}
}
