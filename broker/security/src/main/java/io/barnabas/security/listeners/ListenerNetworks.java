package io.barnabas.security.listeners;

import io.barnabas.api.StartupException;
import io.barnabas.net.peers.SaslNetwork;
import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.security.controller.ControllerPort;
import io.barnabas.security.credentials.IssuerKeys;
import io.barnabas.security.credentials.KerberosLogins;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.security.settings.SecuritySettings.StandaloneControllerListener;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.Disk;
import io.barnabas.world.Network;
import io.barnabas.world.Randomness;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.tasks.TaskBoard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the network of each listener, plain or with TLS, the network for connections to other
 * nodes, and the keys of OIDC issuers.
 */
public final class ListenerNetworks {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerNetworks.class);

  private final World world;
  private final Map<String, Network> byListener;
  private final Optional<SaslIdentity> identity;
  private final Network amongNodes;
  private final IssuerKeys issuers;
  private final Optional<ControllerPort> port;
  private final Optional<StandaloneControllerListener> standalone;

  private ListenerNetworks(
      World world,
      Map<String, Network> byListener,
      NodeSettings settings,
      Optional<ControllerPort> port,
      Optional<StandaloneControllerListener> standalone) {
    this.world = world;
    this.standalone = standalone;
    this.port = port;
    this.byListener = Map.copyOf(byListener);
    issuers = new IssuerKeys(world, settings);
    String listener = settings.cluster().interBrokerListener();
    Network ofNodes = of(listener);
    identity =
        SecuritySettings.of(settings).nodesUser().map(user -> user.createIdentity(world, listener));
    Network interBroker =
        identity.<Network>map(user -> new SaslNetwork(world, ofNodes, user)).orElse(ofNodes);
    amongNodes = port.map(each -> each.routes(interBroker)).orElse(interBroker);
  }

  /**
   * Loads the keys and certificates of the listeners with TLS, and checks the keytabs.
   *
   * @param port empty if the node serves no controller listener and connects to none
   * @throws StartupException if they cannot be used
   */
  public static ListenerNetworks of(
      World world, NodeSettings settings, Optional<ControllerPort> port) throws StartupException {
    KerberosLogins.checkKeytabs(SecuritySettings.of(settings).kerberosAccounts());
    Map<String, Network> byListener = new HashMap<>();
    for (ListenerAddress listener : settings.listeners()) {
      try {
        byListener.put(
            listener.name(), load(world, SecuritySettings.of(settings).tls(listener.name())));
      } catch (TlsException e) {
        throw new StartupException(StartupException.sentence(e), e);
      }
    }
    Optional<StandaloneControllerListener> standalone;
    try {
      standalone = SecuritySettings.of(settings).standaloneControllerListener();
      if (standalone.isPresent()) {
        KerberosLogins.checkKeytabs(
            standalone.get().sasl().flatMap(SaslSettings::kerberos).stream().toList());
        byListener.put(standalone.get().address().name(), load(world, standalone.get().tls()));
      }
    } catch (SettingsException | StartupException | TlsException e) {
      LOG.warn(
          "The controller listener stays closed, so use --bootstrap-server instead of"
              + " --bootstrap-controller. {}",
          e.getMessage());
      standalone = Optional.empty();
    }
    return new ListenerNetworks(world, byListener, settings, port, standalone);
  }

  private static Network load(World world, Optional<TlsSettings> tls) throws TlsException {
    return tls.isPresent() ? new TlsNetwork(world, TlsEngines.load(tls.get())) : world.network();
  }

  /** A standalone node's controller listener, if it has one that can be protected as it asks. */
  Optional<StandaloneControllerListener> standalone() {
    return standalone;
  }

  /** The network of a listener for Kafka requests. */
  public Network of(String listener) {
    return byListener.getOrDefault(listener, world.network());
  }

  /** The connections of controller listeners, if the node has any. */
  public Optional<ControllerPort> port() {
    return port;
  }

  /**
   * Returns the public keys of the OIDC issuers whose tokens clients may use. The caller must start
   * loading them.
   */
  public IssuerKeys issuers() {
    return issuers;
  }

  /** The credentials with which this node authenticates at other nodes. */
  public List<SaslIdentity> identities() {
    return Stream.concat(identity.stream(), port.flatMap(ControllerPort::identity).stream())
        .toList();
  }

  List<TlsNetwork> withTls() {
    return byListener.values().stream()
        .filter(TlsNetwork.class::isInstance)
        .map(TlsNetwork.class::cast)
        .toList();
  }

  /**
   * Returns a {@code World} whose network connects to other nodes with the TLS and SASL that they
   * require.
   */
  public World amongNodes() {
    return new Connecting(world, amongNodes);
  }

  private record Connecting(World world, Network network) implements World {
    @Override
    public Clock clock() {
      return world.clock();
    }

    @Override
    public Threads threads() {
      return world.threads();
    }

    @Override
    public Disk disk() {
      return world.disk();
    }

    @Override
    public Counters counters() {
      return world.counters();
    }

    @Override
    public TaskBoard tasks() {
      return world.tasks();
    }

    @Override
    public HeapAccount heap() {
      return world.heap();
    }

    @Override
    public Randomness randomness() {
      return world.randomness();
    }
  }
}
