package io.barnabas.security.listeners;

import io.barnabas.api.StartupException;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.ScramCredentials;
import io.barnabas.net.server.BoundListeners;
import io.barnabas.net.server.ListenerBinding;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.security.settings.SecuritySettings.StandaloneControllerListener;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses that a node binds, and those that it advertises to clients. */
public final class ListenerBinder {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerBinder.class);

  private ListenerBinder() {}

  /**
   * Binds the listeners' ports.
   *
   * @param credentials of the clients that authenticate with SCRAM
   * @throws StartupException if a port cannot be bound
   */
  public static BoundListeners bind(
      World world,
      NodeSettings settings,
      ListenerNetworks networks,
      ScramCredentials credentials,
      Optional<SecurityPlugins> plugins)
      throws StartupException {
    List<ListenerBinding> ofControllers =
        networks.port().isPresent()
            ? networks.port().get().bindings(controllerAddress(settings), credentials)
            : standaloneControllerBindings(world, networks, credentials);
    List<ListenerBinding> bindings = new ArrayList<>();
    for (ListenerAddress listener : settings.listeners()) {
      bindings.add(
          new ListenerBinding(
              listener.name(),
              address(listener),
              Optional.of(networks.of(listener.name())),
              SecuritySettings.of(settings)
                  .sasl(listener.name())
                  .map(sasl -> new SaslServers(sasl, credentials))));
    }
    try {
      return BoundListeners.bind(
          world,
          withChecks(bindings, networks, plugins),
          withChecks(ofControllers, networks, plugins));
    } catch (IOException e) {
      throw new StartupException(StartupException.sentence(e), e);
    }
  }

  /**
   * Gives the listeners with SASL the keys of token issuers, and their callback handler plug-ins.
   */
  private static List<ListenerBinding> withChecks(
      List<ListenerBinding> bindings, ListenerNetworks networks, Optional<SecurityPlugins> plugins)
      throws StartupException {
    List<ListenerBinding> completed = new ArrayList<>();
    for (ListenerBinding each : bindings) {
      Optional<SaslServers> sasl =
          each.sasl().map(servers -> servers.withKeys(networks.issuers()::at));
      if (sasl.isPresent() && plugins.isPresent()) {
        sasl = Optional.of(plugins.get().withHandlers(each.name(), sasl.get()));
      }
      completed.add(new ListenerBinding(each.name(), each.address(), each.network(), sasl));
    }
    return completed;
  }

  /**
   * Returns the binding of a standalone node's controller listener. Returns none and logs a warning
   * if the address cannot be bound, because a standalone node can run without that listener.
   */
  private static List<ListenerBinding> standaloneControllerBindings(
      World world, ListenerNetworks networks, ScramCredentials credentials) {
    if (networks.standalone().isEmpty()) {
      return List.of();
    }
    StandaloneControllerListener own = networks.standalone().get();
    String name = own.address().name();
    try {
      List<ListenerBinding> binding =
          List.of(
              new ListenerBinding(
                  name,
                  address(own.address()),
                  Optional.of(networks.of(name)),
                  own.sasl().map(sasl -> new SaslServers(sasl, credentials))));
      BoundListeners.bind(world, binding).close();
      return binding;
    } catch (IOException | StartupException e) {
      LOG.warn("{} Until then --bootstrap-controller does not work.", e.getMessage());
      return List.of();
    }
  }

  private static Optional<InetSocketAddress> controllerAddress(NodeSettings settings)
      throws StartupException {
    Optional<ListenerAddress> own = settings.cluster().quorumListener();
    return own.isPresent() ? Optional.of(address(own.get())) : Optional.empty();
  }

  private static InetSocketAddress address(ListenerAddress listener) throws StartupException {
    InetSocketAddress address =
        listener.host().isEmpty()
            ? new InetSocketAddress(listener.port())
            : new InetSocketAddress(listener.host(), listener.port());
    if (address.isUnresolved()) {
      throw new StartupException(
          "The host of the listener %s is not known on this machine.".formatted(listener));
    }
    return address;
  }

  /**
   * The endpoints to advertise, among them a controller's controller listener.
   *
   * @param bound the bound addresses with their real ports, in the order of the settings
   */
  public static List<Endpoint> endpoints(
      NodeSettings settings, ListenerNetworks networks, List<InetSocketAddress> bound) {
    List<Endpoint> all = new ArrayList<>(advertisedEndpoints(settings, bound));
    ClusterSettings cluster = settings.cluster();
    if (networks.port().isPresent() && cluster.isController()) {
      ListenerAddress told = cluster.quorumAddress().orElseThrow();
      all.add(
          new Endpoint(
              ControllerEndpoints.CONTROLLER_LISTENER,
              SecuritySettings.of(settings).controller().protocol(),
              told.host(),
              told.port()));
    }
    return all;
  }

  private static List<Endpoint> advertisedEndpoints(
      NodeSettings settings, List<InetSocketAddress> bound) {
    Map<String, Integer> ports = new HashMap<>();
    for (int i = 0; i < bound.size(); i++) {
      ports.put(settings.listeners().get(i).name(), bound.get(i).getPort());
    }
    return settings.advertisedListeners().stream()
        .map(told -> {
          int port = told.port() == 0 ? ports.getOrDefault(told.name(), 0) : told.port();
          return new Endpoint(
              told.name(), settings.securityProtocol(told.name()), told.host(), port);
        })
        .toList();
  }
}
