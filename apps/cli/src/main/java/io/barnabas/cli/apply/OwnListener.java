package io.barnabas.cli.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.settings.ListenerAddress;
import io.barnabas.settings.NodeSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * The listener through which a starting node reaches its cluster, as any client would.
 *
 * @param clientConfig the client's settings; without them it uses neither TLS nor SASL
 */
record OwnListener(NodeSettings settings, ListenerAddress listener, Optional<Path> clientConfig) {
  /**
   * Chooses a listener with the client's security protocol. The inter-broker listener is preferred,
   * because the other brokers are sure to be reachable at theirs.
   *
   * @throws AdminException if there is none
   */
  static OwnListener choose(NodeSettings settings, Optional<Path> clientConfig) {
    String protocol = ClientFactory.of("", clientConfig).securityProtocol();
    String betweenBrokers = settings.cluster().interBrokerListener();
    return settings.listeners().stream()
        .filter(it -> settings.securityProtocol(it.name()).equals(protocol))
        .min(Comparator.comparing(it -> !it.name().equals(betweenBrokers)))
        .map(it -> new OwnListener(settings, it, clientConfig))
        .orElseThrow(() ->
            new AdminException(
                ("To apply a file or create topics, the node connects to itself, but it has no %s"
                        + " listener. Name a client's settings in BARNABAS_CLIENT_CONFIG.")
                    .formatted(protocol)));
  }

  /**
   * Returns clients for the bound address, because a container often cannot reach its advertised
   * one. With TLS they use the advertised address, which is the one that the certificate names.
   *
   * @param bound the node's addresses, in the order of its listeners
   */
  ClientFactory clients(List<InetSocketAddress> bound) {
    InetSocketAddress own = bound.get(settings.listeners().indexOf(listener));
    InetAddress host =
        own.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : own.getAddress();
    String address =
        settings.advertisedListeners().stream()
            .filter(it -> it.name().equals(listener.name()))
            .filter(it -> settings.securityProtocol(it.name()).endsWith("SSL"))
            .map(it -> Utils.formatAddress(it.host(), it.port() == 0 ? own.getPort() : it.port()))
            .findFirst()
            .orElse(Utils.formatAddress(host.getHostAddress(), own.getPort()));
    return ClientFactory.of(address, clientConfig);
  }
}
