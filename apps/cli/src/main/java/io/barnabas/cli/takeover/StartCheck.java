package io.barnabas.cli.takeover;

import io.barnabas.api.StartupException;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsException;
import io.barnabas.security.controller.ControllerPort;
import io.barnabas.security.listeners.ListenerNetworks;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingsException;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks, before a takeover, that the node could start on this machine: it loads the key stores,
 * briefly binds the ports, and connects to the voters. The steps plan and apply skip these checks,
 * because they may run elsewhere, such as in a container of their own.
 */
final class StartCheck {
  private static final long CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final String HTTP_LISTENER = "http.listener";
  private static final String REGISTRY_LISTENER = "schema.registry.listener";

  /** What it means if a port is in use during the check. */
  private enum InUse {
    /** The port is not checked, because Kafka still holds it or the node can start without it. */
    EXPECTED,
    /**
     * A port in use is only a note, because a program that stops together with Kafka may hold it,
     * such as a metrics agent or a schema registry.
     */
    NOTE,
    OBSTACLE
  }

  /**
   * An address that the node binds.
   *
   * @param setting the setting that names it
   */
  private record Binding(String setting, ListenerAddress address, InUse inUse) {
    @Override
    public String toString() {
      return "%s of %s".formatted(address, setting);
    }
  }

  private final World world;
  private final NodeFile file;
  private final NodeSettings settings;
  private final Findings findings = new Findings();

  private StartCheck(World world, NodeFile file) {
    this.world = world;
    this.file = file;
    settings = file.settings();
  }

  /**
   * Runs the startup checks while Kafka may still be running and holding its ports.
   *
   * @param hasZooKeeper whether Kafka uses ZooKeeper, in which case the controller's port is new
   *     and must be free
   */
  static Findings checkWhileKafkaRuns(World world, NodeFile file, boolean hasZooKeeper) {
    // With ZooKeeper, Kafka holds the controller's port only if it is Kafka's control plane
    // listener.
    boolean isPortNew =
        hasZooKeeper
            && file.text("control.plane.listener.name")
                .filter(file.settings().controllerListenerName()::equalsIgnoreCase)
                .isEmpty();
    return new StartCheck(world, file)
        .run(InUse.EXPECTED, isPortNew ? InUse.OBSTACLE : InUse.EXPECTED, InUse.NOTE);
  }

  /** Runs the startup checks just before the node starts, when every port in use is an obstacle. */
  static Findings checkAfterKafkaStopped(World world, NodeFile file) {
    return new StartCheck(world, file).run(InUse.OBSTACLE, InUse.OBSTACLE, InUse.OBSTACLE);
  }

  private Findings run(InUse ofClients, InUse ofController, InUse ofHttp) {
    if (!file.refusals().isEmpty()) {
      return findings;
    }
    List<Binding> http = httpBindings(ofHttp);
    List<Binding> all = new ArrayList<>();
    settings.listeners().forEach(each -> all.add(new Binding("listeners", each, ofClients)));
    settings
        .cluster()
        .quorumListener()
        .ifPresent(each -> all.add(new Binding("the quorum", each, ofController)));
    all.addAll(http);
    for (int i = 0; i < all.size(); i++) {
      checkBinding(all.get(i), all.subList(0, i));
    }
    loadKeyStores(http);
    settings.cluster().voters().stream()
        .filter(voter -> voter.nodeId() != settings.nodeId())
        .forEach(this::connect);
    return findings;
  }

  /**
   * Returns the HTTP addresses that the node will bind. The default HTTP port may be in use,
   * because a node then starts without it.
   */
  private List<Binding> httpBindings(InUse inUse) {
    List<Binding> bindings = new ArrayList<>();
    InUse ofMetrics = file.text(HTTP_LISTENER).isPresent() ? inUse : InUse.EXPECTED;
    ConsoleSettings.listener(settings)
        .ifPresent(each -> bindings.add(new Binding(HTTP_LISTENER, each, ofMetrics)));
    ConsoleSettings.ownListener(settings)
        .ifPresent(each -> bindings.add(new Binding("console.http.listener", each, inUse)));
    file.text(REGISTRY_LISTENER)
        .filter(_ -> settings.cluster().isBroker())
        .flatMap(ListenerAddress::parse)
        .ifPresent(each -> bindings.add(new Binding(REGISTRY_LISTENER, each, inUse)));
    return bindings;
  }

  private void checkBinding(Binding binding, List<Binding> earlier) {
    ListenerAddress address = binding.address();
    try {
      bind(address, 0);
    } catch (IOException _) {
      findings.obstacle(
          ("The host in %s is not an address of this machine. Name one that is. Behind NAT, bind a"
                  + " local address in listeners. In a container, use the network and the host name"
                  + " that the node will have.")
              .formatted(binding));
      return;
    }
    Optional<Binding> same =
        earlier.stream().filter(other -> overlap(other.address(), address)).findFirst();
    if (same.isPresent()) {
      findings.obstacle(
          "%s and %s have the same port. Give one of them another.".formatted(same.get(), binding));
    } else if (binding.inUse() != InUse.EXPECTED) {
      checkPortIsFree(binding);
    }
  }

  private void checkPortIsFree(Binding binding) {
    try {
      bind(binding.address(), binding.address().port());
    } catch (IOException e) {
      String problem = "%s cannot be bound: %s.".formatted(binding, e.getMessage());
      if (binding.inUse() == InUse.NOTE) {
        findings.note(problem + " Stop the program that has the port before Barnabas starts.");
      } else {
        findings.obstacle(problem + " Name another port, or stop the program that has it.");
      }
    }
  }

  private void bind(ListenerAddress address, int port) throws IOException {
    InetSocketAddress local =
        address.isAnyAddress()
            ? new InetSocketAddress(port)
            : new InetSocketAddress(resolve(address), port);
    world.network().listen(local).close();
  }

  private InetAddress resolve(ListenerAddress address) throws UnknownHostException {
    return world.network().addresses(address.host()).getFirst();
  }

  private boolean overlap(ListenerAddress one, ListenerAddress other) {
    try {
      return one.port() != 0
          && one.port() == other.port()
          && (one.isAnyAddress() || other.isAnyAddress() || resolve(one).equals(resolve(other)));
    } catch (UnknownHostException _) {
      // The unknown host is an obstacle of its own.
      return false;
    }
  }

  /**
   * Loads the TLS key stores with the node's own startup code, and records a failure as an obstacle
   * to the takeover.
   */
  private void loadKeyStores(List<Binding> http) {
    try {
      ListenerNetworks _ = ListenerNetworks.of(world, settings, Optional.empty());
      if (settings.cluster().hasQuorum()) {
        new ControllerPort(world, settings).close();
      }
      if (http.stream().anyMatch(each -> each.address().name().equals("HTTPS"))) {
        TlsEngines _ = TlsEngines.load(SecuritySettings.of(settings).httpsTls("HTTPS"));
      }
    } catch (StartupException | SettingsException | TlsException e) {
      findings.obstacle(StartupException.sentence(e));
    }
  }

  private void connect(Voter voter) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(voter.host(), voter.port());
    try {
      List<InetAddress> _ = world.network().addresses(voter.host());
      world.network().connect(address, CONNECT_TIMEOUT_NANOS).close();
    } catch (UnknownHostException _) {
      findings.note(
          ("The host %s of voter %s has no address. Unless it gets one when that node starts,"
                  + " correct controller.quorum.voters: the cluster waits for all voters.")
              .formatted(voter.host(), voter.nodeId()));
    } catch (ConnectException _) {
      // A refused connection shows that the machine is reachable. The port opens when that node
      // starts.
    } catch (IOException e) {
      findings.note(
          ("Voter %s cannot be reached at %s:%s: %s. The cluster starts only if all nodes reach all"
                  + " voters, so check the firewall.")
              .formatted(voter.nodeId(), voter.host(), voter.port(), e.getMessage()));
    }
  }
}
