package io.barnabas.server;

import io.barnabas.control.Controller;
import io.barnabas.control.PreferredLeaders;
import io.barnabas.control.TokenExpiry;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;

/** The changes that a node's controller makes by the clock, while it is the active one. */
final class ControllerTimers {
  private ControllerTimers() {}

  /** Starts those that the settings ask for. */
  static void start(World world, NodeSettings settings, Controller controller, Stopping stopping) {
    settings
        .preferredLeadersInterval()
        .filter(_ -> settings.cluster().hasQuorum())
        .map(interval -> PreferredLeaders.start(world, controller, interval))
        .ifPresent(timer -> stopping.add("The restoring of preferred leaders", timer));
    settings.upgradeDelay().ifPresent(controller.upgrade()::start);
    settings
        .delegationTokens()
        .map(tokens -> TokenExpiry.start(world, controller, tokens.checkInterval()))
        .ifPresent(timer -> stopping.add("The removal of expired tokens", timer));
  }
}
