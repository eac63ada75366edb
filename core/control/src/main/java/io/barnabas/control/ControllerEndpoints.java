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
   * The name under which a controller registers its controller listener, whatever the settings call
   * that listener. It cannot collide with configured names, which are upper case. It also serves as
   * the inter-broker listener's name on a controller that has no other listener.
   */
  public static final String CONTROLLER_LISTENER = "controller";

  /**
   * The name of the portless listener at which a broker serves reverse connections: those that the
   * broker opens so that a controller can send it requests.
   */
  public static final String REVERSE_LISTENER = "reverse";

  /**
   * The domain of the placeholder addresses of reverse connections. No real host has a name in it
   * (RFC 2606).
   */
  private static final String REVERSE_DOMAIN = ".broker.invalid";

  private ControllerEndpoints() {}

  /**
   * Returns a placeholder address for a broker. A controller that sends to this address uses a
   * connection that the broker has opened to the controller.
   */
  public static InetSocketAddress reverseConnectionAddress(int broker) {
    return InetSocketAddress.createUnresolved(broker + REVERSE_DOMAIN, 1);
  }

  /**
   * Returns whether the address is in the domain of the placeholder addresses that stand for {@link
   * #reverseConnectionAddress} connections.
   */
  public static boolean isReverse(InetSocketAddress address) {
    return address.getHostString().endsWith(REVERSE_DOMAIN);
  }

  /**
   * Returns the address of a controller's controller listener, or empty if the controller's release
   * accepts no Kafka requests there.
   */
  public static Optional<InetSocketAddress> controllerListener(ControllerImage controller) {
    return address(controller.endpoints(), CONTROLLER_LISTENER);
  }

  /**
   * Returns the address at which another node sends requests to a broker, or empty if the broker is
   * not registered with that listener.
   *
   * @param listener the name of the sending node's inter-broker listener
   */
  public static Optional<InetSocketAddress> ofBroker(
      ClusterImage image, int node, String listener) {
    return image
        .broker(node)
        .flatMap(broker ->
            listener.equals(CONTROLLER_LISTENER)
                ? Optional.of(reverseConnectionAddress(node))
                : address(broker.endpoints(), listener));
  }

  /**
   * Returns the address of the active controller. It comes from the node's registration as a
   * controller, or else from its registration as a broker, which also has the listeners that the
   * controller does not use itself. The controller listener is the last resort.
   *
   * @param node the ID of the active controller
   * @param listener the name of the inter-broker listener
   */
  public static Optional<InetSocketAddress> activeControllerAddress(
      ClusterImage image, int node, String listener) {
    ControllerImage controller = image.controllers().get(node);
    return Optional.ofNullable(controller)
        .flatMap(registered -> address(registered.endpoints(), listener))
        .or(() -> image.broker(node).flatMap(broker -> address(broker.endpoints(), listener)))
        .or(() -> Optional.ofNullable(controller).flatMap(ControllerEndpoints::controllerListener));
  }

  /**
   * Returns the unresolved address of the endpoint with this listener name, or empty if there is no
   * such endpoint.
   */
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
