package io.barnabas.security.controller;

import io.barnabas.api.StartupException;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.ControllerImage;
import io.barnabas.net.NodeConnection;
import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.ScramCredentials;
import io.barnabas.net.server.ListenerBinding;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.transport.RatisStreams;
import io.barnabas.quorum.ratis.transport.RatisTls;
import io.barnabas.security.settings.ControllerSecurity;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A node's connections to and from controller listeners. They carry the quorum's gRPC, and Kafka
 * requests to controllers. A controller reaches a broker over a connection that the broker has
 * opened, if one of the two lacks the other's listener. Thread-safe.
 */
public final class ControllerPort implements AutoCloseable {
  private static final UUID NO_DIRECTORY = new UUID(0, 0);

  private final World world;
  private final NodeSettings settings;
  private final ClusterSettings cluster;
  private final ControllerSecurity security;
  private final Optional<TlsNetwork> tls;
  private final Optional<QuorumTls> certificates;
  private final Optional<SaslIdentity> identity;
  private final ControllerDialer dialer;
  private final RatisStreams streams;
  private final ReverseConnections reverse;
  private final SniffingListener fromControllers;
  private final ReverseOffers offers;
  private volatile UUID directoryId = NO_DIRECTORY;
  private volatile Supplier<ClusterImage> image = () -> ClusterImage.empty("");

  /**
   * Loads the keys and certificates. Opens nothing yet.
   *
   * @param settings of a node with a quorum
   * @throws StartupException if a file cannot be used
   */
  public ControllerPort(World world, NodeSettings settings) throws StartupException {
    this.world = world;
    this.settings = settings;
    cluster = settings.cluster();
    security = SecuritySettings.of(settings).controller();
    tls = security.tls().isPresent() ? Optional.of(load(security.tls().get())) : Optional.empty();
    certificates =
        security.certificates().hasGrpcTls() || security.certificates().areDemanded()
            ? Optional.of(QuorumTls.load(world, settings))
            : Optional.empty();
    identity = security.user().map(user -> user.createIdentity(world, security.listener()));
    dialer = new ControllerDialer(world, security, tls, identity);
    streams = new RatisStreams(world, new QuorumDialer());
    reverse = new ReverseConnections(world);
    fromControllers = new SniffingListener(world);
    offers = new ReverseOffers(world, to -> dialer.connect(to, handOver(true)), this::serve);
  }

  private TlsNetwork load(TlsSettings given) throws StartupException {
    Map<String, Object> configs = new HashMap<>(given.configs());
    if (security.certificates().areDemanded()) {
      configs.put("ssl.client.auth", "required");
    }
    try {
      return new TlsNetwork(world, TlsEngines.load(new TlsSettings(given.listener(), configs)));
    } catch (TlsException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }

  private ConnectionHandOver handOver(boolean isReverse) {
    return new ConnectionHandOver(isReverse, settings.nodeId(), directoryId);
  }

  /**
   * The listeners for the node's server: the controller listener, and one without a port for the
   * reverse connections of a broker.
   *
   * @param address of the controller listener; empty if this node has none
   * @param stored the SCRAM credentials in the cluster metadata
   */
  public List<ListenerBinding> bindings(
      Optional<InetSocketAddress> address, ScramCredentials stored) {
    List<ListenerBinding> bindings = new ArrayList<>();
    if (address.isPresent()) {
      ControllerAcceptor acceptor =
          new ControllerAcceptor(
              SecuritySettings.of(settings),
              tls,
              certificates,
              new ControllerAcceptor.Targets(streams, reverse),
              world.clock());
      Bind bind = local -> SniffingListener.at(world, world.network().listen(local), acceptor);
      bindings.add(
          new ListenerBinding(
              cluster.quorumListener().orElseThrow().name(),
              address.get(),
              Optional.of(new Routes(bind, world.network())),
              security.sasl().map(sasl -> new SaslServers(sasl, credentials(stored)))));
    }
    if (cluster.isBroker()) {
      bindings.add(
          new ListenerBinding(
              ControllerEndpoints.REVERSE_LISTENER,
              fromControllers.localAddress(),
              Optional.of(new Routes(_ -> fromControllers, world.network()))));
    }
    return bindings;
  }

  private ScramCredentials credentials(ScramCredentials stored) {
    return new ControllerCredentials(security.user().orElseThrow(), stored, world.randomness());
  }

  /**
   * Serves gRPC or Kafka requests on a reverse connection that a controller has begun to use. The
   * controller is trusted, because this node opened the connection.
   */
  private void serve(ControllerDialer.Admitted used) {
    fromControllers.sort(
        used.connection(),
        connection -> {
          if (connection.protocol() == SniffedConnection.Protocol.HTTP2) {
            streams.acceptConnection(connection);
            return Optional.empty();
          }
          return Optional.of(
              new NodeConnection(connection, used.principal(), (_, _, stream) -> stream.close()));
        });
  }

  /** The credentials with which this node authenticates at controller listeners with SASL. */
  public Optional<SaslIdentity> identity() {
    return identity;
  }

  public RatisStreams streams() {
    return streams;
  }

  /** The TLS that gRPC does itself; empty if it does none. */
  public Optional<RatisTls> grpcTls() {
    return certificates.filter(_ -> security.certificates().hasGrpcTls()).map(QuorumTls::forRatis);
  }

  /**
   * Records this node's directory ID and, on a broker, starts offering reverse connections to the
   * controllers that cannot connect to it.
   */
  public void follow(Quorum quorum, RatisOptions options) {
    directoryId = options.directoryId();
    if (cluster.isBroker()) {
      offers.start(() -> controllersWithoutRoute(quorum.status(), options));
    }
  }

  /** Starts reading the controllers' registrations from the supplied current metadata image. */
  public void follow(Supplier<ClusterImage> newest) {
    image = newest;
  }

  private Set<InetSocketAddress> controllersWithoutRoute(QuorumStatus status, RatisOptions named) {
    Set<InetSocketAddress> found = new HashSet<>();
    boolean listens = cluster.quorumListener().isPresent();
    if (!listens) {
      named.voters().forEach(each -> found.add(address(each.host(), each.port())));
    }
    for (QuorumStatus.Progress voter : status.voters()) {
      QuorumMember member = voter.member();
      ControllerImage registered = image.get().controllers().get(member.nodeId());
      if (!listens) {
        found.add(address(member.host(), member.port()));
      }
      if (registered != null && (!listens || registered.endpoints().size() == 1)) {
        ControllerEndpoints.controllerListener(registered).ifPresent(found::add);
      }
    }
    return found;
  }

  private static InetSocketAddress address(String host, int port) {
    return InetSocketAddress.createUnresolved(host, port);
  }

  /**
   * The network for Kafka requests to other nodes.
   *
   * @param interBroker for the addresses of inter-broker listeners
   */
  public Network routes(Network interBroker) {
    return new Routes(interBroker::listen, interBroker);
  }

  private boolean isControllerListener(InetSocketAddress remote) {
    InetSocketAddress named = address(remote.getHostString(), remote.getPort());
    return image.get().controllers().values().stream()
        .flatMap(each -> ControllerEndpoints.controllerListener(each).stream())
        .anyMatch(named::equals);
  }

  /** Reads the keys and certificates again if they have changed. For one thread at a time. */
  public void renewCertificates() {
    tls.ifPresent(TlsNetwork::reloadCertificatesIfChanged);
    certificates.ifPresent(each -> each.reloadIfChanged(world.tasks()));
  }

  /** Reports when the controller listener's certificates expire. The quorum uses the same files. */
  public void checkCertificates() {
    tls.ifPresent(TlsNetwork::checkExpiry);
  }

  /**
   * Closes all reverse connections and quorum streams. Must be called after the quorum has stopped.
   */
  @Override
  public void close() {
    offers.close();
    fromControllers.close();
    reverse.close();
    streams.close();
  }

  private interface Bind {
    Listener at(InetSocketAddress local) throws IOException;
  }

  /**
   * A network that connects through a reverse connection, to a controller listener, or to an
   * inter-broker listener, depending on the address.
   */
  private final class Routes implements Network {
    private final Bind bind;
    private final Network others;

    Routes(Bind bind, Network others) {
      this.bind = bind;
      this.others = others;
    }

    @Override
    public Listener listen(InetSocketAddress local) throws IOException {
      return bind.at(local);
    }

    @Override
    public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
      if (ControllerEndpoints.isReverse(remote)) {
        return reverse.connect(remote, timeoutNanos);
      }
      // A node without an inter-broker listener has no credentials for one.
      return settings.listeners().isEmpty() || isControllerListener(remote)
          ? dialer.connect(remote, timeoutNanos)
          : others.connect(remote, timeoutNanos);
    }

    @Override
    public List<InetAddress> addresses(String host) throws UnknownHostException {
      return others.addresses(host);
    }
  }

  /**
   * Opens the quorum connections that gRPC cannot open itself: reverse connections, and those with
   * SASL or one-way TLS. Plain text and mutual TLS are left to gRPC, because earlier releases
   * accept only those.
   */
  private final class QuorumDialer implements RatisStreams.Dialer {
    @Override
    public boolean handlesAddress(InetSocketAddress member) {
      boolean isPlain = tls.isEmpty() && security.user().isEmpty();
      boolean isMutual =
          security.certificates().hasGrpcTls()
              && (security.certificates().areDemanded()
                  || certificates.orElseThrow().suitsClients());
      return ControllerEndpoints.isReverse(member) || !(isPlain || isMutual);
    }

    @Override
    public Connection open(InetSocketAddress member) throws IOException {
      return ControllerEndpoints.isReverse(member)
          ? reverse.connect(member, ControllerDialer.TIMEOUT_NANOS)
          : dialer.connect(member, handOver(false)).connection();
    }
  }
}
