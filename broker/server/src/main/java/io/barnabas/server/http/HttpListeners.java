package io.barnabas.server.http;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.StartupException;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.security.listeners.CertificateReloader;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Binds a node's HTTP listeners. All that use https take their TLS settings from the listener name
 * HTTPS.
 */
public record HttpListeners(World world, NodeSettings settings, Lifecycle lifecycle) {
  /**
   * Binds the address that a setting gives, with TLS if its scheme is https.
   *
   * @throws IOException if the address is in use or does not belong to this machine
   * @throws StartupException if the keys or certificates cannot be used
   */
  public Listener bind(Setting<String> setting, ListenerAddress wanted)
      throws IOException, StartupException {
    InetSocketAddress address =
        wanted.host().isEmpty()
            ? new InetSocketAddress(wanted.port())
            : new InetSocketAddress(wanted.host(), wanted.port());
    return (wanted.name().equals("HTTPS") ? withTls(setting, wanted) : world.network())
        .listen(address);
  }

  /** Builds the startup error for a configured address that could not be bound. */
  public static StartupException unusable(
      Setting<String> setting, ListenerAddress wanted, IOException cause) {
    return new StartupException(
        "The address %s:%s of %s cannot be used: %s."
            .formatted(wanted.host(), wanted.port(), setting.name(), cause.getMessage()),
        cause);
  }

  private Network withTls(Setting<String> setting, ListenerAddress wanted) throws StartupException {
    try {
      TlsNetwork network =
          new TlsNetwork(
              world, TlsEngines.load(SecuritySettings.of(settings).httpsTls(wanted.name())));
      lifecycle.add("The reload of certificates", new CertificateReloader(world, network));
      return network;
    } catch (SettingsException e) {
      throw new StartupException(
          "The setting %s has https. ".formatted(setting.name())
              + String.valueOf(e.getMessage()).replace("In listeners, ", "The listener "),
          e);
    } catch (TlsException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }
}
