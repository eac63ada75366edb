package io.barnabas.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Tells the user which ACL operations a command needs, after an authorization error. Kafka's errors
 * name only the resource type.
 */
final class AclAdvice {
  /**
   * The ACL resource types. A constant's name is also the {@code paramLabel} of the command
   * arguments that name such a resource.
   */
  private enum Kind {
    TOPIC("topic"),
    GROUP("group"),
    TRANSACTION("transactional-id"),
    CLUSTER("cluster");

    private final String option;

    Kind(String option) {
      this.option = option;
    }

    Need needs(String... operations) {
      return new Need(this, List.of(operations));
    }
  }

  /**
   * The ACL operations that a command needs on one resource type, spelled as for {@code acls test}.
   */
  private record Need(Kind kind, List<String> operations) {}

  private AclAdvice() {}

  /**
   * Returns the advice to append to the error message, or an empty string if the failure is not an
   * authorization error or no advice is known for the command.
   */
  static String advice(CommandSpec command, Throwable failure) {
    Optional<Throwable> refusal =
        Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
            .filter(AuthorizationException.class::isInstance)
            .findFirst();
    if (refusal.isEmpty()) {
      return "";
    }
    List<Need> all = needs(command.qualifiedName(" ").replaceFirst("^barnabas ", ""));
    // A node returns CLUSTER_AUTHORIZATION_FAILED if a producer may write to no topic.
    return all.stream()
        .filter(need -> need.kind() == deniedResourceKind(refusal.get()))
        .findFirst()
        .or(() ->
            all.stream().filter(_ -> deniedResourceKind(refusal.get()) == Kind.CLUSTER).findFirst())
        .map(need -> formatAdvice(need, resourceName(need.kind(), command, refusal.get())))
        .orElse("");
  }

  private static List<Need> needs(String command) {
    return switch (command) {
      case "produce" -> List.of(Kind.TOPIC.needs("write"));
      case "consume" -> List.of(Kind.TOPIC.needs("read"), Kind.GROUP.needs("read"));
      case "topics create" -> List.of(Kind.TOPIC.needs("create"));
      case "topics delete", "topics trim" -> List.of(Kind.TOPIC.needs("delete"));
      case "topics list" -> List.of(Kind.TOPIC.needs("describe"));
      case "topics add-partitions" -> List.of(Kind.TOPIC.needs("alter"));
      case "topics config get" -> List.of(Kind.TOPIC.needs("describe-configs"));
      case "topics config set", "topics config unset" -> List.of(Kind.TOPIC.needs("alter-configs"));
      case "topics describe", "cluster ready-to-stop" ->
          List.of(Kind.TOPIC.needs("describe", "describe-configs"), Kind.CLUSTER.needs("describe"));
      case "topics replicas", "cluster balance", "cluster drain", "cluster remove-broker" ->
          List.of(
              Kind.TOPIC.needs("describe", "alter-configs"),
              Kind.CLUSTER.needs("alter", "alter-configs"));
      case "groups list", "groups describe" ->
          List.of(Kind.GROUP.needs("describe"), Kind.TOPIC.needs("describe"));
      case "groups delete" -> List.of(Kind.GROUP.needs("delete"));
      case "groups reset" -> List.of(Kind.GROUP.needs("read"), Kind.TOPIC.needs("read"));
      case "transactions list", "transactions describe" ->
          List.of(Kind.TRANSACTION.needs("describe"), Kind.TOPIC.needs("read"));
      case "transactions abort" ->
          List.of(
              Kind.TRANSACTION.needs("write"),
              Kind.TOPIC.needs("read"),
              Kind.CLUSTER.needs("alter"));
      case "users list", "acls list", "cluster status", "cluster disks", "cluster moves" ->
          List.of(Kind.CLUSTER.needs("describe"));
      case "acls test" -> List.of(Kind.CLUSTER.needs("describe", "describe-configs"));
      case "users create",
          "users delete",
          "acls create",
          "acls delete",
          "acls grant",
          "cluster features upgrade",
          "cluster features downgrade",
          "cluster elect-leaders" ->
          List.of(Kind.CLUSTER.needs("alter"));
      default -> needsOfOperatorCommand(command);
    };
  }

  private static List<Need> needsOfOperatorCommand(String command) {
    return switch (command) {
      case "explain cluster", "explain node", "mirror list", "mirror status" ->
          List.of(Kind.CLUSTER.needs("describe"));
      case "cluster ready-to-remove" ->
          List.of(Kind.TOPIC.needs("describe"), Kind.CLUSTER.needs("describe"));
      case "explain topic", "explain partition" -> List.of(Kind.TOPIC.needs("describe"));
      case "explain group" -> List.of(Kind.GROUP.needs("describe"));
      case "events" ->
          List.of(
              Kind.TOPIC.needs("describe"),
              Kind.GROUP.needs("describe"),
              Kind.CLUSTER.needs("describe"));
      case "groups config get" -> List.of(Kind.GROUP.needs("describe-configs"));
      case "groups config set", "groups config unset" -> List.of(Kind.GROUP.needs("alter-configs"));
      case "cluster config get", "cluster client-metrics list", "quotas list" ->
          List.of(Kind.CLUSTER.needs("describe-configs"));
      case "cluster config set",
          "cluster config unset",
          "cluster client-metrics subscribe",
          "quotas set",
          "quotas unset" ->
          List.of(Kind.CLUSTER.needs("alter-configs"));
      case "cluster log-level", "cluster client-metrics unsubscribe" ->
          List.of(Kind.CLUSTER.needs("describe-configs", "alter-configs"));
      case "mirror create",
          "mirror update",
          "mirror pause",
          "mirror resume",
          "mirror promote",
          "mirror delete",
          "cluster balance pause",
          "cluster balance resume",
          "cluster balance cancel",
          "cluster maintenance",
          "cluster pins add",
          "cluster pins release",
          "cluster add-controller",
          "cluster remove-controller",
          "cluster unregister" ->
          List.of(Kind.CLUSTER.needs("alter"));
      case "cluster elect-unclean", "cluster move-to-disk" ->
          List.of(Kind.TOPIC.needs("describe"), Kind.CLUSTER.needs("alter"));
      default -> List.of();
    };
  }

  private static Kind deniedResourceKind(Throwable refusal) {
    return switch (refusal) {
      case TopicAuthorizationException _ -> Kind.TOPIC;
      case GroupAuthorizationException _ -> Kind.GROUP;
      case TransactionalIdAuthorizationException _ -> Kind.TRANSACTION;
      default -> Kind.CLUSTER;
    };
  }

  /** The resource's name, if the error or the arguments name exactly one. */
  private static Optional<String> resourceName(Kind kind, CommandSpec command, Throwable refusal) {
    List<String> names =
        refusal instanceof TopicAuthorizationException topics
                && !topics.unauthorizedTopics().isEmpty()
            ? List.copyOf(topics.unauthorizedTopics())
            : command.positionalParameters().stream()
                .filter(argument -> argument.paramLabel().equals(kind.name()))
                .flatMap(argument -> argument.originalStringValues().stream())
                .toList();
    return names.size() == 1 ? Optional.of(names.getFirst()) : Optional.empty();
  }

  private static String formatAdvice(Need need, Optional<String> name) {
    String option = need.kind().option;
    boolean isCluster = need.kind() == Kind.CLUSTER;
    String resource =
        isCluster
            ? "the cluster"
            : name.map(it -> "the %s %s".formatted(option, it))
                .orElse("each %s that it uses".formatted(option));
    String options = isCluster ? option : option + " " + name.orElse(need.kind().name());
    String tests =
        need.operations().stream()
            .map(operation ->
                "'barnabas acls test --user NAME --%s %s'".formatted(options, operation))
            .collect(Collectors.joining(" and "));
    return "\nThe command needs the %s %s on %s.\nAn administrator sees which ACL decides with %s."
        .formatted(
            need.operations().size() == 1 ? "operation" : "operations",
            String.join(" and ", need.operations()),
            resource,
            tests);
  }
}
