package io.barnabas.security.controller;

import io.barnabas.net.peers.SaslNetwork;
import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.security.settings.ControllerSecurity;
import io.barnabas.security.settings.ControllerSecurity.TlsMode;
import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Network;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the controller listeners of other nodes, with TLS and SASL. Thread-safe. */
final class ControllerDialer {
  static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(ControllerDialer.class);
  private static final int MAX_SUBJECTS = 100;

  private final Clock clock;
  private final Network network;
  private final RareLog refusals;

  /**
   * A connection whose hand-over the controller has accepted.
   *
   * @param principal the principal as which the controller has authenticated this node
   */
  record Admitted(Connection connection, KafkaPrincipal principal) {}

  ControllerDialer(
      World world,
      ControllerSecurity security,
      Optional<TlsNetwork> tls,
      Optional<SaslIdentity> identity) {
    clock = world.clock();
    Network below =
        tls.isPresent() && security.tlsMode() != TlsMode.ALLOWED ? tls.get() : world.network();
    network = identity.<Network>map(user -> new SaslNetwork(world, below, user)).orElse(below);
    refusals = new RareLog(clock, TimeUnit.MINUTES.toNanos(1), MAX_SUBJECTS);
  }

  Connection connect(InetSocketAddress controller, long timeoutNanos) throws IOException {
    return network.connect(controller, timeoutNanos);
  }

  /**
   * Connects and authenticates to a controller listener, and then requests that the connection be
   * used for the quorum's gRPC or as a reverse connection.
   */
  Admitted connect(InetSocketAddress controller, ConnectionHandOver purpose) throws IOException {
    Connection open = network.connect(controller, TIMEOUT_NANOS);
    Clock.Timer timer = clock.schedule(TIMEOUT_NANOS, open::close);
    try {
      return new Admitted(
          open, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, purpose.sendAndAwaitAcceptance(open)));
    } catch (IOException e) {
      open.close();
      String address = controller.getHostString() + ":" + controller.getPort();
      if (e instanceof ProtocolException && refusals.isDue(address)) {
        LOG.warn(
            "The node is refused at {}: {}.",
            address,
            String.valueOf(e.getMessage()).replaceAll("\\p{Cc}", "?"));
      }
      throw e;
    } finally {
      timer.cancel();
    }
  }
}
