package io.barnabas.server;

import io.barnabas.control.Controller;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;

/** Warns if the cluster's settings let records or access rules be less safe than people expect. */
final class UnsafeSettings {
  private UnsafeSettings() {}

  static void watch(Controller controller, LiveSettings live, NodeSettings settings) {
    controller.onImage(new UnforcedByDefault(live::topicDefaults)::accept);
    controller.onImage(new UnenforcedSecurity(settings)::accept);
  }
}
