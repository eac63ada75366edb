package io.barnabas.admin.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.units.Amounts;
import org.apache.kafka.common.errors.AuthorizationException;
import io.barnabas.admin.Blocking;
import java.util.Comparator;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import java.util.List;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.reports.OperationRequest;
import java.util.Optional;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import java.net.URLEncoder;
import static java.nio.charset.StandardCharsets.UTF_8;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ResourceNotFoundException;

/** Sends requests of the registry's REST API through the brokers. Not thread-safe. */
final class RegistryClient {
  private static final int OK = 200;
  private static final int DENIED = 403;
  private static final int NOT_FOUND = 404;
  private static final int NO_REGISTRY = 501;
  private static final int UNAVAILABLE = 503;

  /** A registry that is loading, or whose writer is changing, holds each for two seconds. */
  private static final int ATTEMPTS = 3;

  private static final long PAUSE_MS = 200;

  private record Failure(Optional<String> message) {}

  /** No broker has a registry. */
  static final class NoRegistryException extends RuntimeException {}

  private final Reports reports;

  /** The broker that served the last request. */
  private int preferred = -1;

  RegistryClient(Reports reports) {
    this.reports = reports;
  }

  static String escaped(String segment) {
    return URLEncoder.encode(segment, UTF_8).replace("+", "%20");
  }

  <T> T get(String path, Class<T> type) {
    return send("GET", path, "", type);
  }

  /**
   * Sends a request. The type is a record whose component {@code body} takes the response.
   *
   * @throws AdminException if it fails. The cause shows a denial, or that something does not exist
   */
  <T> T send(String method, String path, String body, Class<T> type) {
    SchemaRequest request = new SchemaRequest(method, path, body);
    if (Json.bytesOf(request).length > OperationRequest.MAX_BYTES) {
      throw new AdminException(
          "The schema is too large for the Kafka port, which takes %s: use the registry's REST API."
              .formatted(Amounts.bytes(OperationRequest.MAX_BYTES)));
    }
    SchemaResponse response = ask(request);
    for (int attempt = 1; attempt < ATTEMPTS && response.status() == UNAVAILABLE; attempt++) {
      Blocking.sleep(PAUSE_MS);
      response = ask(request);
    }
    if (response.status() != OK) {
      throw failure(response);
    }
    try {
      return Json.read("{\"body\":" + response.body() + "}", type);
    } catch (InvalidJsonException e) {
      throw new AdminException("The registry's response cannot be read. " + e.getMessage(), e);
    }
  }

  /** An operator may have named the registry on some brokers only. */
  private SchemaResponse ask(SchemaRequest request) {
    List<Node> brokers =
        reports.brokers().stream()
            .sorted(
                Comparator.comparing((Node it) -> it.id() != preferred).thenComparing(Node::isFenced))
            .toList();
    Optional<Responses<SchemaResponse>> failed = Optional.empty();
    boolean isOff = false;
    for (Node broker : brokers) {
      Responses<SchemaResponse> responses = reports.askOne(broker.id(), request);
      Optional<SchemaResponse> response = responses.first().filter(it -> it.status() != NO_REGISTRY);
      if (response.isPresent()) {
        preferred = broker.id();
        return response.get();
      } else if (responses.missing().stream().allMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
        isOff = true;
      } else if (failed.isEmpty() && !(isOff && broker.isFenced())) {
        failed = Optional.of(responses);
      }
    }
    return failed
        .orElseThrow(
            () ->
                new AdminException(
                    "This cluster has no schema registry. Set schema.registry.listener on its"
                        + " brokers, or schema.registry.url for an outside one.",
                    new NoRegistryException()))
        .orThrow();
  }

  private static RuntimeException failure(SchemaResponse response) {
    Optional<String> given;
    try {
      given = Json.read(response.body(), Failure.class).message();
    } catch (InvalidJsonException e) {
      given = Optional.empty();
    }
    String message =
        ErrorMessages.sentence(
            given.orElse("The registry responds with the status " + response.status()));
    return switch (response.status()) {
      case NOT_FOUND -> new AdminException(message, new ResourceNotFoundException(message));
      case DENIED -> new AdminException(message, new AuthorizationException(message));
      default -> new AdminException(message);
    };
  }

  /** Whether the subject, the version or the schema does not exist. */
  static boolean isMissing(AdminException failure) {
    return failure.getCause() instanceof ResourceNotFoundException;
  }

  static boolean isOff(AdminException failure) {
    return failure.getCause() instanceof NoRegistryException;
  }
}
