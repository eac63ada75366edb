package io.barnabas.server;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.quotas.HostRates;
import io.barnabas.log.LogDirectories;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.net.server.ClientServer;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;

/**
 * Pushes dynamically changed settings to the parts of the node that do not read them themselves:
 * the data directories and the connection limits. Must get metadata images in order, from one
 * thread at a time.
 */
final class ChangedSettings {
  private final LiveSettings settings;
  private final LogDirectories directories;
  private final ClientServer server;
  private final NamedHosts hosts;
  private NodeSettings known;
  private SecurityImage knownSecurity = SecurityImage.EMPTY;

  /**
   * Applies the initial connection limits, and registers the resolver of host names with the
   * lifecycle.
   */
  ChangedSettings(
      World world,
      Lifecycle lifecycle,
      LiveSettings settings,
      LogDirectories directories,
      ClientServer server) {
    this.settings = settings;
    this.directories = directories;
    this.server = server;
    known = settings.atStart();
    hosts =
        lifecycle.add("The names of hosts", new NamedHosts(world, server::setConnectionRateLimits));
    hosts.setLimits(ConnectionSettings.newConnectionLimits(known));
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged parts of images are the same object.
  void accept(ClusterImage image) {
    NodeSettings now = settings.asOf(image);
    if (now != known || image.security().quotas() != knownSecurity.quotas()) {
      knownSecurity = image.security();
      hosts.setLimits(
          HostRates.of(knownSecurity).addTo(ConnectionSettings.newConnectionLimits(now)));
    }
    if (now != known) {
      known = now;
      directories.all().forEach(each -> each.updateOptions(LogSettings.options(now)));
      server.limitConnections(
          OpenFileLimit.connections(now.get(ConnectionSettings.MAX_CONNECTIONS)));
    }
  }
}
