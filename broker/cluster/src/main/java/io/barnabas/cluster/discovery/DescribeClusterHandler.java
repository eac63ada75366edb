package io.barnabas.cluster.discovery;

import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeCluster on a broker's listener: returns the cluster ID, the brokers and the
 * controller ID.
 *
 * <p>Versions 0 to 2. Version 1 can ask for controllers instead of brokers, which only the
 * controller listener serves; 2 can ask for fenced brokers too.
 */
public final class DescribeClusterHandler extends Handler<DescribeClusterRequestData> {
  private static final byte BROKERS = 1;
  private static final byte CONTROLLERS = 2;

  private final ListenerView.Source views;
  private final int nodeId;

  DescribeClusterHandler(ListenerView.Source views, int nodeId) {
    super(ApiKeys.DESCRIBE_CLUSTER, 0, 2);
    this.views = views;
    this.nodeId = nodeId;
  }

  @Override
  public void handle(DescribeClusterRequestData request, Call call) {
    byte type = request.endpointType();
    if (type == BROKERS) {
      call.respond(describe(request, call));
      return;
    }
    boolean known = type == CONTROLLERS;
    call.respond(
        new DescribeClusterResponseData()
            .setErrorCode(
                (known ? Errors.MISMATCHED_ENDPOINT_TYPE : Errors.UNSUPPORTED_ENDPOINT_TYPE).code())
            .setErrorMessage(
                known
                    ? "The request was sent to an endpoint of type BROKER, but we wanted an"
                        + " endpoint of type CONTROLLER"
                    : "Unsupported endpoint type " + type));
  }

  private DescribeClusterResponseData describe(DescribeClusterRequestData request, Call call) {
    ListenerView view = views.of(call);
    DescribeClusterResponseData response =
        new DescribeClusterResponseData()
            .setClusterId(view.image().clusterId())
            .setControllerId(view.controllerId(nodeId))
            .setEndpointType(BROKERS)
            .setClusterAuthorizedOperations(
                request.includeClusterAuthorizedOperations()
                    ? AuthorizedOperations.onCluster(call.access())
                    : AuthorizedOperations.NOT_ASKED);
    (request.includeFencedBrokers() ? view.allBrokers() : view.brokers())
        .forEach((id, broker) ->
            response
                .brokers()
                .add(
                    new DescribeClusterBroker()
                        .setBrokerId(id)
                        .setHost(broker.endpoint().host())
                        .setPort(broker.endpoint().port())
                        .setRack(broker.rack().orElse(null))
                        .setIsFenced(broker.fenced())));
    return response;
  }
}
