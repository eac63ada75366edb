package io.barnabas.control.membership;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A node's description of itself, which it sends when it registers as a broker or controller.
 *
 * @param incarnation a random ID that is new at each start of the process
 * @param endpoints the addresses for clients and other nodes
 * @param peerListener the name of the inter-broker listener
 * @param directories the IDs of the node's data directories
 * @param features the feature levels that the node supports
 */
public record NodeIdentity(
    int id,
    String clusterId,
    Uuid incarnation,
    Optional<String> rack,
    List<Endpoint> endpoints,
    String peerListener,
    List<Uuid> directories,
    List<FeatureRange> features) {
  public NodeIdentity {
    endpoints = List.copyOf(endpoints);
    directories = List.copyOf(directories);
    features = List.copyOf(features);
  }

  /**
   * Returns this node's registration as a controller, which has only the endpoints that other nodes
   * use.
   */
  public MetadataRecord.ControllerImage asController() {
    return new MetadataRecord.ControllerImage(
        id,
        incarnation,
        endpoints.stream()
            .filter(each -> each.listener().equals(peerListener) || isOfController(each))
            .toList(),
        features);
  }

  List<Endpoint> brokerEndpoints() {
    return endpoints.stream().filter(each -> !isOfController(each)).toList();
  }

  private static boolean isOfController(Endpoint endpoint) {
    return endpoint.listener().equals(ControllerEndpoints.CONTROLLER_LISTENER);
  }

  public Optional<InetSocketAddress> brokerAddress(ClusterImage image, int node) {
    return ControllerEndpoints.ofBroker(image, node, peerListener);
  }

  /**
   * Returns the address of the inter-broker listener among another node's endpoints; empty if they
   * have no such listener.
   */
  Optional<InetSocketAddress> peerAddress(List<Endpoint> others) {
    return ControllerEndpoints.address(others, peerListener);
  }
}
