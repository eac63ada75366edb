package io.barnabas.console.access;

import io.barnabas.api.login.Login;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The cluster as one of its nodes knows it. Finds the route for the console's clients. */
public final class NodeCluster implements Cluster {
  private static final String PLAINTEXT = "PLAINTEXT";

  private final NodeSettings settings;
  private final SecuritySettings security;
  private final NodeWatch watch;
  private final ListenerChoice listeners;

  /**
   * Creates the view of the cluster for a node that may still be starting.
   *
   * @param onlyListener the value of {@code console.listener.name} in upper case, if it is set
   */
  public NodeCluster(NodeSettings settings, NodeWatch watch, Optional<String> onlyListener) {
    this.settings = settings;
    this.watch = watch;
    listeners = ListenerChoice.of(settings, onlyListener);
    security = SecuritySettings.of(settings);
  }

  @Override
  public OptionalInt nodeId() {
    return OptionalInt.of(settings.nodeId());
  }

  @Override
  public Optional<String> id() {
    return watch.parts().map(node -> node.controller().image().clusterId());
  }

  @Override
  public Optional<SaslLogins> authenticator() {
    NodeParts node = node();
    if (!security.hasAuthentication(node.controller().image())) {
      return Optional.empty();
    }
    List<String> usable =
        ownEndpoints(node).stream()
            .map(Endpoint::listener)
            .filter(security::acceptsLoginWithoutCertificate)
            .toList();
    if (usable.isEmpty()) {
      throw new ApiException(
          Code.FORBIDDEN,
          settings.cluster().isBroker()
              ? "The cluster has authentication, but the console has no listener to sign in at. It"
                  + " cannot use Kerberos or client certificates: give this node a SASL listener"
                  + " with passwords or tokens that requires no certificate, and check"
                  + " console.listener.name. With a plug-in that authorizes clients or builds"
                  + " their principals, the inter-broker listener counts only if that setting"
                  + " names it."
              : "This node is only a controller, so it cannot connect to brokers that have TLS or"
                  + " authentication. Open the console of a broker.");
    }
    return Optional.of(node.security().logins(usable, "the console", node.controller()::image));
  }

  private NodeParts node() {
    NodeWatch.State state = watch.state();
    return watch
        .parts()
        .filter(_ -> state.stage() == NodeWatch.Stage.SERVES)
        .orElseThrow(() -> new ApiException(Code.UNAVAILABLE, state.sentence()));
  }

  private static List<Endpoint> clientEndpoints(BrokerImage broker) {
    return broker.endpoints().stream()
        .filter(each -> !each.listener().equals(ControllerEndpoints.CONTROLLER_LISTENER))
        .toList();
  }

  /** Returns the listeners of this broker that the console may use, the best first. */
  private List<Endpoint> ownEndpoints(NodeParts node) {
    List<String> names = settings.listeners().stream().map(ListenerAddress::name).toList();
    return listeners.ofThisBroker(
        node.security().endpoints().stream()
            .filter(each -> settings.cluster().isBroker() && names.contains(each.listener()))
            .toList());
  }

  @Override
  public Route route(Optional<Login> login, Peer peer) {
    NodeParts node = node();
    ClusterImage image = node.controller().image();
    requireNoHostBypass(image, login, peer);
    if (!settings.cluster().isBroker()) {
      return routeToOtherBrokers(image, peer);
    }
    Endpoint endpoint =
        ownEndpoints(node).stream()
            .filter(each -> login.stream().allMatch(it -> it.listener().equals(each.listener())))
            .findFirst()
            .orElseThrow(() ->
                new ApiException(
                    Code.FORBIDDEN,
                    "The setting console.listener.name must name an advertised listener."));
    boolean isOnlyBroker = image.brokers().keySet().equals(Set.of(settings.nodeId()));
    InetSocketAddress address = isOnlyBroker ? boundAddress(node, endpoint) : advertised(endpoint);
    return Route.plaintext(address, List.of(address), peer)
        .with(Map.of("security.protocol", endpoint.securityProtocol()))
        .with(login.map(ClientSecurity::sasl).orElse(Map.of()))
        .with(
            node.security()
                .tls(endpoint.listener())
                .map(engines -> ClientSecurity.tls(engines, isOnlyBroker))
                .orElse(Map.of()));
  }

  /**
   * Throws if the user's ACLs are restricted by host. Brokers see the console's requests as coming
   * from this node, so they would apply such ACLs to the wrong address.
   */
  private void requireNoHostBypass(ClusterImage image, Optional<Login> login, Peer peer) {
    String principal = login.map(Login::principal).orElse(KafkaPrincipal.ANONYMOUS).toString();
    Optional<String> host = peer.isProxied() ? Optional.empty() : Optional.of(peer.host());
    if (security.enforcesAcls()
        && security.authorizer().limitsHost(image.security(), principal, host)) {
      throw new ApiException(
          Code.FORBIDDEN,
          ("ACLs for %s name hosts, and the console cannot apply them to this browser. Use the"
                  + " command line, or a user whose ACLs hold for all hosts.")
              .formatted(principal));
    }
  }

  /**
   * Returns a route to the brokers' PLAINTEXT listeners. It is used on a controller-only node of a
   * cluster without authentication.
   */
  private Route routeToOtherBrokers(ClusterImage image, Peer peer) {
    List<InetSocketAddress> brokers =
        image.brokers().values().stream()
            .sorted(Comparator.comparing(BrokerImage::fenced).thenComparingInt(BrokerImage::id))
            .flatMap(broker ->
                listeners.ofOtherBroker(clientEndpoints(broker)).stream()
                    .filter(each -> each.securityProtocol().equals(PLAINTEXT))
                    .limit(1))
            .map(NodeCluster::advertised)
            .toList();
    if (brokers.isEmpty() && !image.brokers().isEmpty()) {
      throw new ApiException(
          Code.FORBIDDEN,
          "This node is only a controller, and cannot tell which PLAINTEXT listener of the brokers"
              + " is meant for clients. Name it in console.listener.name, or open the console of a"
              + " broker.");
    }
    if (brokers.isEmpty()) {
      throw new ApiException(
          Code.UNAVAILABLE, "This node is only a controller, and knows no broker yet. Start one.");
    }
    return Route.plaintext(brokers.getFirst(), brokers, peer);
  }

  private static InetSocketAddress advertised(Endpoint endpoint) {
    return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
  }

  /**
   * Returns the local address to which a listener is bound, for the console of a cluster's only
   * broker. A container often cannot reach its advertised address, and such a broker reports to the
   * console the address that it connected to.
   */
  private InetSocketAddress boundAddress(NodeParts node, Endpoint endpoint) {
    int index =
        settings.listeners().stream()
            .map(ListenerAddress::name)
            .toList()
            .indexOf(endpoint.listener());
    InetSocketAddress bound = node.security().listeners().addresses().get(index);
    InetAddress host =
        bound.getAddress().isAnyLocalAddress()
            ? InetAddress.getLoopbackAddress()
            : bound.getAddress();
    return InetSocketAddress.createUnresolved(host.getHostAddress(), bound.getPort());
  }
}
