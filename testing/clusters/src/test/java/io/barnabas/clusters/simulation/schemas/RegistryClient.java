package io.barnabas.clusters.simulation.schemas;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.schemas.state.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends each request of the REST API once, on Kafka's port. The registry's own listener would want
 * a password in the seeds with ACLs.
 */
record RegistryClient(Function<ApiMessage, Optional<DescribeClusterResponseData>> transport) {
  /** Asks another node each time. */
  static RegistryClient of(Operator operator) {
    return new RegistryClient(request -> operator.ask(request, DescribeClusterResponseData.class));
  }

  static RegistryClient of(Operator operator, int node) {
    return new RegistryClient(
        request -> operator.ask(node, request, DescribeClusterResponseData.class));
  }

  /** Waits longer than a failover takes. */
  static RegistryClient patient(Client client) {
    return new RegistryClient(request ->
        client
            .ask(client.anyNode(), ApiKeys.DESCRIBE_CLUSTER, 2, request, 3 * Client.TIMEOUT_MS)
            .map(DescribeClusterResponseData.class::cast));
  }

  /** Empty if there was no response, or one with status 503. */
  Optional<SchemaResponse> send(String method, String path, String body) {
    SchemaRequest request = new SchemaRequest(method, path, body);
    return transport
        .apply(OperationFields.toDescribeClusterRequest(request))
        .flatMap(carrier -> OperationFields.response(carrier, request))
        .filter(response -> response.status() != 503);
  }

  /** The body of a request that the registry has no reason to refuse. */
  Optional<String> demand(String method, String path, String body) {
    Optional<SchemaResponse> response = send(method, path, body);
    if (response.filter(it -> it.status() != 200).isPresent()) {
      throw new AssertionError(
          "the registry refuses: %s %s %s: %s".formatted(method, path, body, response.get()));
    }
    return response.map(SchemaResponse::body);
  }

  Optional<Integer> register(String subject, String text) {
    return demand("POST", "/subjects/" + subject + "/versions", Json.of(Map.of("schema", text)))
        .map(body -> JsonObject.parse(body).integer("id").orElseThrow());
  }

  /** Softly, and then permanently. Returns whether the second step was confirmed. */
  boolean delete(String path) {
    Optional<SchemaResponse> response = Optional.empty();
    for (String query : List.of("", "?permanent=true")) {
      response = send("DELETE", path + query, "");
      // The outcome of a deletion of the latest version may be in doubt.
      Set<Integer> possible = path.endsWith("latest") ? Set.of(200, 404, 422) : Set.of(200, 404);
      if (response.filter(it -> !possible.contains(it.status())).isPresent()) {
        throw new AssertionError("the registry refuses: DELETE %s: %s".formatted(path, response));
      }
    }
    return response.filter(it -> it.status() == 200).isPresent();
  }
}
