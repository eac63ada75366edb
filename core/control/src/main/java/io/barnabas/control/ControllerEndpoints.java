package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.ControllerImage;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Finds the address of a node from the cluster metadata. */
public final class ControllerEndpoints {
  /**
   * The name under which a controller registers its controller listener, whatever its settings call
   * it. Those names are in capital letters. It is also the inter-broker listener's name on a
   * controller that has no other listener.
   */
  public static final String CONTROLLER_LISTENER = "controller";

  /** The listener, without a port, at which a broker serves its reverse connections. */
  public static final String REVERSE_LISTENER = "reverse";

  /** No host has a name in this domain (RFC 2606). */
  private static final String REVERSE_DOMAIN = ".broker.invalid";

  private ControllerEndpoints() {}

  /** Stands for a connection that this broker opens to the controller which wants to reach it. */
  public static InetSocketAddress reverse(int broker) {
    return InetSocketAddress.createUnresolved(broker + REVERSE_DOMAIN, 1);
  }

  /** Whether the address is a {@link #reverse} one, or in the domain of one. */
  public static boolean isReverse(InetSocketAddress address) {
    return address.getHostString().endsWith(REVERSE_DOMAIN);
  }

  /** The address of a controller listener; empty if its release takes no Kafka requests there. */
  public static Optional<InetSocketAddress> controllerListener(ControllerImage controller) {
    return address(controller.endpoints(), CONTROLLER_LISTENER);
  }

  /**
   * The address of a broker for the requests of another node.
   *
   * @param listener that node's inter-broker listener
   */
  public static Optional<InetSocketAddress> ofBroker(
      ClusterImage image, int node, String listener) {
    return image
        .broker(node)
        .flatMap(broker ->
            listener.equals(CONTROLLER_LISTENER)
                ? Optional.of(reverse(node))
                : address(broker.endpoints(), listener));
  }

  /**
   * The address of the active controller. Taken from its registration as a controller, or else from
   * that as a broker, which also has the listeners that the controller does not use itself. Its
   * controller listener comes last.
   *
   * @param node the id of the active controller
   * @param listener the name of the listener that nodes use among each other
   */
  public static Optional<InetSocketAddress> of(ClusterImage image, int node, String listener) {
    ControllerImage controller = image.controllers().get(node);
    return Optional.ofNullable(controller)
        .flatMap(registered -> address(registered.endpoints(), listener))
        .or(() -> image.broker(node).flatMap(broker -> address(broker.endpoints(), listener)))
        .or(() -> Optional.ofNullable(controller).flatMap(ControllerEndpoints::controllerListener));
  }

  /** The unresolved address of the endpoint with this listener name. */
  public static Optional<InetSocketAddress> address(List<Endpoint> endpoints, String listener) {
    // Not a stream, because followers call this for every fetch.
    for (Endpoint each : endpoints) {
      if (each.listener().equals(listener)) {
        return Optional.of(InetSocketAddress.createUnresolved(each.host(), each.port()));
      }
    }
    return Optional.empty();
  }
}
