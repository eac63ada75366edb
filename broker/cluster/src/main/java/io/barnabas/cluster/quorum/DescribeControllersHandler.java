package io.barnabas.cluster.quorum;

import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.cluster.discovery.DescribeClusterHandler;
import io.barnabas.control.Controller;
import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.ControllerImage;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeCluster on the controller listener: returns the cluster ID, the controllers and
 * the active controller. Clients with {@code bootstrap.controllers} send this request first
 * (KIP-919). As in Kafka, it needs ALTER on the cluster on this listener.
 *
 * <p>Versions 0 to 2, like {@link DescribeClusterHandler}.
 */
final class DescribeControllersHandler extends Handler<DescribeClusterRequestData> {
  private static final byte BROKERS = 1;
  private static final byte CONTROLLERS = 2;
  private static final int NONE = -1;

  private final Controller controller;
  private final NodeSettings settings;

  DescribeControllersHandler(Controller controller, NodeSettings settings) {
    super(ApiKeys.DESCRIBE_CLUSTER, 0, 2);
    this.controller = controller;
    this.settings = settings;
  }

  @Override
  public void handle(DescribeClusterRequestData request, Call call) {
    byte type = request.endpointType();
    if (type == CONTROLLERS) {
      call.respond(
          call.access().allowsOnCluster(AclOperation.ALTER)
              ? describe(request, call)
              : new DescribeClusterResponseData()
                  .setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code())
                  .setErrorMessage("At a controller listener this needs ALTER on the cluster."));
      return;
    }
    Errors error =
        type == BROKERS ? Errors.MISMATCHED_ENDPOINT_TYPE : Errors.UNSUPPORTED_ENDPOINT_TYPE;
    call.respond(
        new DescribeClusterResponseData()
            .setErrorCode((call.version() == 0 ? Errors.INVALID_REQUEST : error).code())
            .setErrorMessage(
                "This is a controller listener: use --bootstrap-controller, or a broker's address"
                    + " with --bootstrap-server."));
  }

  private DescribeClusterResponseData describe(DescribeClusterRequestData request, Call call) {
    ClusterImage image = controller.image();
    DescribeClusterResponseData response =
        new DescribeClusterResponseData()
            .setClusterId(image.clusterId())
            .setEndpointType(CONTROLLERS)
            .setClusterAuthorizedOperations(
                request.includeClusterAuthorizedOperations()
                    ? AuthorizedOperations.onCluster(call.access())
                    : AuthorizedOperations.NOT_ASKED);
    for (ControllerImage controller : image.controllers().values()) {
      Optional<InetSocketAddress> address = ControllerEndpoints.controllerListener(controller);
      address.ifPresent(at -> response.brokers().add(entry(controller.id(), at)));
    }
    if (!settings.cluster().hasQuorum()) {
      response.brokers().add(entry(settings.nodeId(), call.client().localAddress()));
    }
    int leader = controller.leadership().leaderId().orElse(NONE);
    return response.setControllerId(response.brokers().find(leader) == null ? NONE : leader);
  }

  private static DescribeClusterBroker entry(int id, InetSocketAddress address) {
    return new DescribeClusterBroker()
        .setBrokerId(id)
        .setHost(address.getHostString())
        .setPort(address.getPort());
  }
}
