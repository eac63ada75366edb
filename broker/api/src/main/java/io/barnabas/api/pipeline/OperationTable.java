package io.barnabas.api.pipeline;

import io.barnabas.api.Feature;
import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.Route;
import io.barnabas.api.Route.Scope;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.net.Access;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Indexes the operations of all features, and finds the route for a request that carries one.
 * Thread-safe.
 */
final class OperationTable {
  private final List<Operation> all;
  private final Map<String, Operation> jsonByName;
  private final OperationService shared;

  /**
   * Serves the operations of other nodes, with separate threads and slots, so that clients and
   * nodes do not delay each other.
   */
  private final OperationService ofNodes;

  /**
   * Serves the clients whose permissions an authorizer plug-in decides, so that super users get
   * their reports while it hangs.
   */
  private final OperationService ofPluginClients;

  OperationTable(World world, Quotas quotas, List<Feature> features) {
    all = features.stream().flatMap(feature -> feature.operations().stream()).toList();
    jsonByName =
        all.stream()
            .filter(each -> each.carrier() instanceof Operation.InDescribeCluster)
            .collect(
                Collectors.toUnmodifiableMap(
                    each -> OperationRequest.wireName(each.request()), each -> each));
    shared = new OperationService(world, quotas, OperationRequest.MAX_BYTES);
    ofPluginClients = new OperationService(world, quotas, OperationRequest.MAX_BYTES);
    ofNodes = new OperationService(world, quotas, OperationRequest.MAX_BYTES_OF_NODES);
  }

  List<Operation> all() {
    return all;
  }

  /** The route of the operation in a request; empty if it carries none. */
  @SuppressWarnings("unchecked") // The API determines the type of the request.
  Optional<Route<?>> route(ApiHandler<?> ofKafka, ApiMessage request) {
    if (request instanceof DescribeClusterRequestData carrier) {
      var next = (ApiHandler<DescribeClusterRequestData>) ofKafka;
      return OperationFields.name(carrier)
          .map(name -> Optional.ofNullable(jsonByName.get(name)))
          .map(known -> route(known, new JsonHandler(known, next)));
    }
    for (Operation each : all) {
      if (request instanceof AlterPartitionReassignmentsRequestData
          && each.carrier() instanceof Operation.InReassignments(var field, var handler)
          && field.isIn(request)) {
        return Optional.of(route(Optional.of(each), handler));
      }
    }
    return Optional.empty();
  }

  private static <Q extends ApiMessage> Route<Q> route(
      Optional<Operation> known, ApiHandler<Q> handler) {
    Scope scope = known.filter(Operation::isForwarded).isPresent() ? Scope.FORWARDED : Scope.LOCAL;
    return new Route<>(handler, scope, known.flatMap(Operation::auditor), UnaryOperator.identity());
  }

  /** Adds an operation's response, or a refusal, to the usual response of DescribeCluster. */
  private final class JsonHandler extends Handler<DescribeClusterRequestData> {
    private final Optional<Operation> known;
    private final ApiHandler<DescribeClusterRequestData> next;

    JsonHandler(Optional<Operation> known, ApiHandler<DescribeClusterRequestData> next) {
      super(next);
      this.known = known;
      this.next = next;
    }

    @Override
    public void handle(DescribeClusterRequestData request, Call call) {
      boolean isForNodes = known.filter(each -> each.acl().equals(OperationAcl.NODES)).isPresent();
      Access access = call.access();
      OperationService ofClient = access.mayWait() ? ofPluginClients : shared;
      OperationService service =
          isForNodes && access.hasClusterActionUnlogged() ? ofNodes : ofClient;
      next.handle(
          request,
          new InterceptedCall(
              call,
              response ->
                  service.respond(known, request, (DescribeClusterResponseData) response, call)));
    }
  }
}
