package io.barnabas.security.listeners;

import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.security.controller.ControllerPort;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;

/**
 * Reloads the files with keys and certificates when they change, so that new ones need no restart.
 * It also checks when they expire.
 */
public final class CertificateReloader implements AutoCloseable {
  private static final long PAUSE_NANOS = 30_000_000_000L;

  private final List<TlsNetwork> networks;
  private final Optional<ControllerPort> port;
  private final Signal signal;

  /** Watches the files of the listeners with TLS, the quorum's too, if there are any. */
  public CertificateReloader(World world, NodeSettings settings, ListenerNetworks all) {
    networks = all.withTls();
    port = all.port();
    signal = new Signal(world);
    networks.forEach(TlsNetwork::checkExpiry);
    port.ifPresent(ControllerPort::checkCertificates);
    if (!networks.isEmpty() || SecuritySettings.of(settings).controller().tls().isPresent()) {
      world.threads().startPlatform("barnabas-certificates", this::run);
    }
  }

  /** Watches the files of one further listener. */
  public CertificateReloader(World world, TlsNetwork network) {
    networks = List.of(network);
    port = Optional.empty();
    signal = new Signal(world);
    network.checkExpiry();
    world.threads().startPlatform("barnabas-certificates", this::run);
  }

  private void run() {
    while (signal.sleepUnlessClosed(PAUSE_NANOS)) {
      networks.forEach(TlsNetwork::reloadCertificatesIfChanged);
      port.ifPresent(ControllerPort::renewCertificates);
    }
  }

  @Override
  public void close() {
    signal.close();
  }
}
