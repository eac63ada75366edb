package io.barnabas.server;

import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.util.List;

/**
 * Reloads the files with keys and certificates when they change, so that new ones need no restart.
 */
final class CertificateFiles implements AutoCloseable {
  private static final long PAUSE_NANOS = 30_000_000_000L;

  private final List<TlsNetwork> networks;
  private final QuorumFactory quorums;
  private final Signal signal;

  /** Watches the files of the listeners with TLS, the quorum's too, if there are any. */
  CertificateFiles(World world, NodeSettings settings, Networks all, QuorumFactory quorums) {
    networks = all.withTls();
    this.quorums = quorums;
    signal = new Signal(world);
    if (!networks.isEmpty() || settings.cluster().tls().isPresent()) {
      world.threads().startPlatform("barnabas-certificates", this::run);
    }
  }

  private void run() {
    while (signal.goesOnAfter(PAUSE_NANOS)) {
      networks.forEach(TlsNetwork::renew);
      quorums.renewCertificates();
    }
  }

  @Override
  public void close() {
    signal.close();
  }
}
