package io.barnabas.plugins;

import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.Origin;
import io.barnabas.net.RequestHeading;
import io.barnabas.settings.ListenerSettings;
import io.barnabas.settings.NodeSettings;
import java.net.InetAddress;
import java.util.Optional;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Describes requests to an authorizer. It uses Kafka's own class, because authorizers serialize
 * that for their policy servers.
 *
 * @param serde the principal builders that read the principals of forwarded requests
 */
record RequestContexts(NodeSettings settings, Optional<BuilderFactory> serde) {
  /**
   * Builds a request's context. Must run in a call of the authorizer, because it may run a
   * principal builder.
   */
  RequestContext of(Client client, RequestHeading request) throws Exception {
    // Kafka's controller knows neither the port nor the library of a forwarded request's client.
    boolean isAtController = client.origin() instanceof Origin.Controller;
    int port = client.remoteAddress().getPort();
    return new RequestContext(
        new RequestHeader(
            request.api(), request.version(), request.clientId(), request.correlationId()),
        "%s:%s-%s:%s-%s"
            .formatted(
                client.localAddress().getHostString(),
                client.localAddress().getPort(),
                client.host(),
                port,
                client.connectionId()),
        address(client),
        Optional.of(port).filter(known -> known > 0 && !isAtController),
        principal(client),
        new ListenerName(
            isAtController ? settings.controllerListenerName() : client.listenerName()),
        protocolOf(client),
        isAtController
            ? ClientInformation.EMPTY
            : new ClientInformation(client.software().name(), client.software().version()),
        /* fromPrivilegedListener= */ false);
  }

  /**
   * Returns the security protocol of a client's origin. It never guesses, because an authorizer may
   * trust a protocol that only one listener has. A standalone node has no connections to a
   * controller, so it names the protocol of the client's own listener.
   */
  private SecurityProtocol protocolOf(Client client) {
    Optional<SecurityProtocol> ofOrigin =
        switch (client.origin()) {
          case Origin.Controller() when settings.cluster().hasQuorum() ->
              protocol(settings, settings.controllerListenerName());
          case Origin.Controller(), Origin.Listener() -> Optional.empty();
          case Origin.SchemaRegistry(var httpProtocol) -> httpProtocol;
        };
    return ofOrigin
        .or(() -> protocol(settings, client.listenerName()))
        .orElseThrow(
            () -> new IllegalStateException("No protocol is known for " + client.listenerName()));
  }

  private KafkaPrincipal principal(Client client) throws Exception {
    Optional<BuiltPrincipal> built = client.built();
    if (built.isPresent() && built.get().original().isEmpty() && serde.isPresent()) {
      return serde
          .get()
          .withNewBuilder(builder -> builder.deserialize(built.get().serialized().get()));
    }
    return built.flatMap(BuiltPrincipal::original).orElse(client.principal());
  }

  /** Returns a listener's security protocol, or empty for an HTTP listener. */
  static Optional<SecurityProtocol> protocol(NodeSettings settings, String listener) {
    return Optional.of(
            listener.equals(settings.controllerListenerName())
                ? settings.part(ListenerSettings.class).quorumProtocol()
                : settings.securityProtocol(listener))
        .filter(SecurityProtocol.names()::contains)
        .map(SecurityProtocol::forName);
  }

  /** Returns the client's address, or the wildcard address if it has only a host name. */
  static InetAddress address(Client client) {
    return Optional.ofNullable(client.remoteAddress().getAddress())
        .orElseGet(() -> InetAddress.ofLiteral("0.0.0.0"));
  }
}
