package io.barnabas.console.web;

import io.barnabas.admin.AdminException;
import io.barnabas.console.endpoint.Endpoint;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Says which operation a denied request needs. Kafka's errors name only the kind of resource. */
final class MissingAcls {
  private MissingAcls() {}

  /**
   * Returns the failure, replaced by an error that names the required ACL operation if it is an
   * authorization error.
   */
  static RuntimeException explain(Endpoint<?, ?> endpoint, RuntimeException failure) {
    String request = endpoint.method() + " " + endpoint.path().replaceAll("/\\{\\w+}", "");
    return Stream.<Throwable>iterate(failure, each -> each != null, Throwable::getCause)
        .filter(AuthorizationException.class::isInstance)
        // The schema registry names the operation itself, and uses no subclass.
        .filter(denial -> denial.getClass() != AuthorizationException.class)
        .findFirst()
        .<RuntimeException>map(denial ->
            new AdminException(
                "The ACLs do not allow this. It needs %s.".formatted(needs(request, denial)),
                denial))
        .orElse(failure);
  }

  private static String needs(String request, Throwable denial) {
    if (request.startsWith("POST /redrives")) {
      return "Describe and DescribeConfigs on the group, Read on the group of the same name with"
          + " .redrive and on the dead letter topic, and Read, Write and DescribeConfigs on the"
          + " source topics";
    }
    return switch (denial) {
      case TopicAuthorizationException _ -> requiredTopicOperation(request) + " on the topic";
      case GroupAuthorizationException _ -> requiredGroupOperation(request) + " on the group";
      // A producer that may write to no topic is refused for the cluster.
      default ->
          request.equals("POST /topics/records")
              ? "Write on the topic"
              : requiredClusterOperation(request) + " on the cluster";
    };
  }

  private static String requiredTopicOperation(String request) {
    return switch (request) {
      case "POST /topics" -> "Create";
      case "DELETE /topics", "POST /topics/trim" -> "Delete";
      case "POST /topics/partitions" -> "Alter";
      case "GET /topics/settings" -> "DescribeConfigs";
      case "GET /topics/retention" -> "Describe and DescribeConfigs";
      case "POST /topics/settings", "POST /topics/settings/preview" -> "Describe and AlterConfigs";
      case "POST /topics/records" -> "Write";
      case "POST /topics/records/search", "GET /topics/records/export", "POST /offset-resets" ->
          "Read";
      default -> "Describe";
    };
  }

  private static String requiredGroupOperation(String request) {
    return switch (request) {
      case "DELETE /group" -> "Delete";
      case "POST /offset-resets" -> "Read";
      default -> "Describe";
    };
  }

  private static String requiredClusterOperation(String request) {
    return switch (request) {
      case "POST /acls", "PUT /users", "DELETE /users" -> "Alter";
      case "PUT /quotas" -> "AlterConfigs";
      case "GET /quotas", "POST /quotas/effect", "GET /nodes/settings" -> "DescribeConfigs";
      default -> "Describe";
    };
  }
}
