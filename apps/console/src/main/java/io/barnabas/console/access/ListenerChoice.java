package io.barnabas.console.access;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.PluginSettings;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Chooses the listeners through which the console sends its users' requests. The console runs
 * inside the cluster, so it can reach the inter-broker listener, which a user's own client may not.
 *
 * @param named the value of {@code console.listener.name} in upper case, if it is set
 * @param interBroker empty on a standalone node whose settings name no such listener
 * @param hasPlugin whether an authorizer or a principal builder is told the listener of a client,
 *     and so may trust all clients of the inter-broker listener
 */
record ListenerChoice(Optional<String> named, Optional<String> interBroker, boolean hasPlugin) {
  static ListenerChoice of(NodeSettings settings, Optional<String> named) {
    String listener = settings.cluster().interBrokerListener();
    boolean isForNodes =
        settings.cluster().hasQuorum()
            || settings
                .values()
                .givenText(ClusterSettings.INTER_BROKER_LISTENER.name())
                .isPresent();
    return new ListenerChoice(
        named,
        Optional.of(listener).filter(_ -> isForNodes),
        PluginSettings.authorizer(settings.values()).isPresent()
            || PluginSettings.principalBuilder(settings.values(), listener).isPresent());
  }

  /**
   * Returns the listeners of this broker that the console may use, the best first. A loopback
   * address comes last, because in a container it does not lead to other brokers.
   */
  List<Endpoint> ofThisBroker(List<Endpoint> all) {
    return all.stream()
        .filter(each -> isUsable(each, isInterBroker(each), all))
        .sorted(
            Comparator.comparing(
                    (Endpoint each) -> Peer.isLoopbackName(each.host().toLowerCase(Locale.ROOT)))
                .thenComparing(each -> !each.securityProtocol().endsWith("SSL"))
                .thenComparing(this::isInterBroker))
        .toList();
  }

  /**
   * Returns the listeners of another broker that the console of a dedicated controller may use. A
   * broker's registration does not say which is its inter-broker listener, so each may be.
   */
  List<Endpoint> ofOtherBroker(List<Endpoint> all) {
    return all.stream().filter(each -> isUsable(each, /* mayBeInterBroker= */ true, all)).toList();
  }

  private boolean isInterBroker(Endpoint endpoint) {
    return interBroker.equals(Optional.of(endpoint.listener()));
  }

  /** A broker's only listener is that of its clients too, so it has no trust that they lack. */
  private boolean isUsable(Endpoint endpoint, boolean mayBeInterBroker, List<Endpoint> all) {
    return named
        .map(endpoint.listener()::equals)
        .orElse(!hasPlugin || !mayBeInterBroker || all.size() == 1);
  }
}
