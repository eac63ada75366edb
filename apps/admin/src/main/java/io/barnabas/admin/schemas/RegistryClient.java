package io.barnabas.admin.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.protocol.Errors;

/** Sends requests of the registry's REST API through the brokers. Not thread-safe. */
final class RegistryClient {
  private static final int OK = 200;
  private static final int REFUSED = 400;
  private static final int DENIED = 403;
  private static final int NOT_FOUND = 404;
  private static final int NOT_ALLOWED = 405;
  private static final int INVALID = 422;
  private static final int NO_REGISTRY = 501;
  private static final int UNAVAILABLE = 503;

  /**
   * How often a GET is tried while the registry is unavailable. A registry that is loading holds
   * each attempt for two seconds.
   */
  private static final int READ_ATTEMPTS = 3;

  /**
   * How often a request other than a GET is tried while the registry is unavailable. The attempts
   * last long enough for a failover.
   */
  private static final int OTHER_ATTEMPTS = 10;

  private static final long PAUSE_MS = 200;

  /**
   * The registry's error code for "unavailable, and nothing was changed", after which even a
   * deletion may be retried.
   */
  private static final int UNCHANGED = 50301;

  private record Failure(OptionalInt error_code, Optional<String> message) {}

  /** No broker has a registry. */
  static final class NoRegistryException extends RuntimeException {}

  /** The registry has refused one request, and may well serve others. */
  private static final class RefusedException extends RuntimeException {
    private final int status;

    RefusedException(int status, String message) {
      super(message);
      this.status = status;
    }
  }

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
   * Sends a REST request to the registry, and parses the response into the {@code body} component
   * of the given record type.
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
    int attempts = method.equals("GET") ? READ_ATTEMPTS : OTHER_ATTEMPTS;
    SchemaResponse response = ask(request);
    for (int attempt = 1; attempt < attempts && mayRetry(request, response); attempt++) {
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

  /**
   * Returns whether to retry a request because the registry was unavailable. A deletion is retried
   * only if it is known to have changed nothing, because a repeated deletion reports a failure.
   */
  private static boolean mayRetry(SchemaRequest request, SchemaResponse response) {
    return response.status() == UNAVAILABLE
        && (!isDeletion(request) || failureIn(response).error_code().orElse(0) == UNCHANGED);
  }

  private static boolean isDeletion(SchemaRequest request) {
    return request.method().equals("DELETE");
  }

  /**
   * Sends a request to one broker after the other until one serves it, because the registry may be
   * configured on only some. If a broker is silent or times out and no other serves it, the
   * registry counts as unavailable.
   */
  private SchemaResponse ask(SchemaRequest request) {
    Comparator<Node> likeliestFirst =
        Comparator.comparing((Node it) -> it.id() != preferred).thenComparing(Node::isFenced);
    Optional<MissingNode> failed = Optional.empty();
    boolean isOff = false;
    for (Node broker : reports.brokers().stream().sorted(likeliestFirst).toList()) {
      Responses<SchemaResponse> responses = reports.askOne(broker.id(), request);
      Optional<SchemaResponse> response =
          responses.first().filter(it -> it.status() != NO_REGISTRY);
      Optional<MissingNode> missing =
          responses.missing().stream()
              .filter(it -> it.reason() != MissingNode.Reason.TOO_OLD)
              .findFirst();
      if (response.isPresent()) {
        preferred = broker.id();
        return response.get();
      } else if (missing.isEmpty()) {
        isOff = true;
      } else if (isDeletion(request)) {
        throw new AdminException(
            missing.get().message()
                + " The deletion may or may not have been made: see 'barnabas schemas describe'.");
      } else if (!(isOff && broker.isFenced())) {
        failed = failed.or(() -> missing);
      }
    }
    MissingNode node = failed.orElseThrow(RegistryClient::noRegistryException);
    boolean mayPass = node.isSilent() || node.error().equals(Errors.REQUEST_TIMED_OUT.name());
    return new SchemaResponse(
        mayPass ? UNAVAILABLE : REFUSED,
        Json.of(new Failure(OptionalInt.empty(), Optional.of(node.message()))));
  }

  static AdminException noRegistryException() {
    return new AdminException(
        "This cluster has no schema registry. Set schema.registry.listener on its brokers, or"
            + " schema.registry.url for an outside one.",
        new NoRegistryException());
  }

  private static Failure failureIn(SchemaResponse response) {
    try {
      return Json.read(response.body(), Failure.class);
    } catch (InvalidJsonException e) {
      return new Failure(OptionalInt.empty(), Optional.empty());
    }
  }

  private static RuntimeException failure(SchemaResponse response) {
    String message =
        ErrorMessages.sentence(
            failureIn(response)
                .message()
                .orElse("The registry responds with the status " + response.status()));
    return switch (response.status()) {
      case NOT_FOUND -> new AdminException(message, new ResourceNotFoundException(message));
      case DENIED -> new AdminException(message, new AuthorizationException(message));
      case NOT_ALLOWED, INVALID ->
          new AdminException(message, new RefusedException(response.status(), message));
      default -> new AdminException(message);
    };
  }

  /** Whether the subject, the version or the schema does not exist. */
  static boolean isMissing(AdminException failure) {
    return failure.getCause() instanceof ResourceNotFoundException;
  }

  /**
   * Returns whether the request failed because the node does not forward such requests to an
   * external registry.
   */
  static boolean isNotForwarded(AdminException failure) {
    return failure.getCause() instanceof RefusedException it && it.status == NOT_ALLOWED;
  }

  /**
   * Returns whether the failure concerns only the requested schema (missing, denied or invalid), so
   * that lookups of other schemas may still succeed.
   */
  static boolean concernsOneSchema(RuntimeException failure) {
    return failure.getCause() instanceof ResourceNotFoundException
        || failure.getCause() instanceof AuthorizationException
        || failure.getCause() instanceof RefusedException;
  }

  static boolean isRegistryAbsent(AdminException failure) {
    return failure.getCause() instanceof NoRegistryException;
  }
}
