package io.barnabas.console.web;

import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** Explains that a broker has refused to send the console a long response. */
final class LargeViews {
  private LargeViews() {}

  /**
   * Returns the failure, replaced by an error that suggests a command if a broker refused to send a
   * response because it was too large.
   *
   * @param path the endpoint's declared path
   */
  static RuntimeException explain(String path, RuntimeException failure) {
    boolean isRefusal =
        Stream.<Throwable>iterate(failure, each -> each != null, Throwable::getCause)
            .anyMatch(RecordTooLargeException.class::isInstance);
    Optional<String> command = isRefusal ? command(path) : Optional.empty();
    return command.isEmpty()
        ? failure
        : new ApiException(
            Code.TOO_LARGE,
            "This view is too large for the node's heap. Use 'barnabas %s', or a larger heap."
                .formatted(command.get()));
  }

  /**
   * Returns the {@code barnabas} command that shows the same data as the endpoint. Returns empty
   * for record endpoints, where the error means that a record is too large.
   */
  private static Optional<String> command(String path) {
    String[] parts = path.split("/", -1);
    return switch (parts[1]) {
      case "group", "groups" -> Optional.of("groups describe");
      case "redrives" -> Optional.of("groups redrive");
      case "nodes" -> Optional.of("cluster config get");
      case "offset-resets" -> Optional.of("groups reset");
      case "acls", "users", "quotas" -> Optional.of(parts[1] + " list");
      case "explain" -> Optional.of("explain " + parts[2]);
      case "cluster" -> Optional.of("cluster status");
      default -> path.contains("/records") ? Optional.empty() : Optional.of("topics describe");
    };
  }
}
