package io.barnabas.settings;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.barnabas.metadata.security.Authorizer;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;

/** The settings of access rules. */
final class AccessDefinitions {
  static final String AUTHORIZER = "authorizer.class.name";
  static final String SUPER_USERS = "super.users";
  static final String OPEN = "allow.everyone.if.no.acl.found";
  static final String DELETION = "delete.topic.enable";
  static final String AUDIT_TOPIC = "barnabas.audit.topic";

  /** The authorizers of Apache Kafka's releases, which all have the same rules. */
  private static final Set<String> AUTHORIZERS =
      Set.of(
          "",
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "kafka.security.authorizer.AclAuthorizer",
          "kafka.security.auth.SimpleAclAuthorizer");

  private AccessDefinitions() {}

  static void define(ConfigDef d) {
    d.define(
        AUTHORIZER,
        STRING,
        "",
        ConfigDef.LambdaValidator.with(AccessDefinitions::checkAuthorizer, () -> "Kafka's own"),
        LOW,
        "Set it to Kafka's org.apache.kafka.metadata.authorizer.StandardAuthorizer to"
            + " enforce access rules (ACLs). That class's names in older releases work too. The"
            + " same at all nodes. Empty means that each client may do everything.");
    d.define(
        SUPER_USERS,
        STRING,
        "",
        ConfigDef.LambdaValidator.with(AccessDefinitions::checkUsers, () -> "User:NAME;User:NAME"),
        MEDIUM,
        "The users that may do everything, as User:NAME with semicolons between them. The user as"
            + " which nodes log in at each other must be one of them: User:ANONYMOUS at a listener"
            + " without login.");
    d.define(
        OPEN,
        BOOLEAN,
        false,
        MEDIUM,
        "Whether each client may use topics, groups and the like for which there are no access"
            + " rules.");
    d.define(
        DELETION,
        BOOLEAN,
        true,
        MEDIUM,
        "Whether topics can be deleted. The active controller decides, so give all controllers the"
            + " same value.");
    d.define(
        AUDIT_TOPIC,
        STRING,
        "",
        ConfigDef.LambdaValidator.with(AccessDefinitions::checkTopic, () -> "a topic"),
        LOW,
        "The topic that gets a record of each change that clients make to the cluster,"
            + " and of each refused request. The same at all nodes. Empty means that only the"
            + " log output has them.");
  }

  private static void checkTopic(String name, Object value) {
    if (value instanceof String topic && !topic.isEmpty()) {
      try {
        Topic.validate(topic);
      } catch (InvalidTopicException e) {
        throw new ConfigException(name, value, e.getMessage());
      }
      if (Topic.isInternal(topic)) {
        throw new ConfigException(name, value, "Kafka keeps its own records there");
      }
    }
  }

  private static void checkAuthorizer(String name, Object value) {
    if (value instanceof String text && !AUTHORIZERS.contains(text.trim())) {
      throw new ConfigException(
          "The setting %s must be org.apache.kafka.metadata.authorizer.StandardAuthorizer: no other"
                  .formatted(name)
              + " classes are loaded");
    }
  }

  private static void checkUsers(String name, Object value) {
    if (value instanceof String text
        && users(text).stream().anyMatch(user -> user.indexOf(':') <= 0)) {
      throw new ConfigException(
          "The setting %s must be like User:alice;User:bob, not %s".formatted(name, text));
    }
  }

  private static Set<String> users(String text) {
    return Arrays.stream(text.split(";", -1))
        .map(String::trim)
        .filter(user -> !user.isEmpty())
        .collect(Collectors.toSet());
  }

  static boolean enforces(Values values) {
    return values.text(AUTHORIZER).isPresent();
  }

  /**
   * Whether the quorum's listener takes only nodes. By default it does if access rules are
   * enforced.
   */
  static boolean admitsOnlyNodes(Values values) {
    return values.get(ClusterDefinitions.NODES_ONLY) instanceof Boolean set
        ? set
        : enforces(values);
  }

  /** Whether the settings themselves say so. */
  static boolean asksForOnlyNodes(Values values) {
    return values.get(ClusterDefinitions.NODES_ONLY) instanceof Boolean set && set;
  }

  static Authorizer authorizer(Values values) {
    return new Authorizer(users(values.text(SUPER_USERS).orElse("")), values.isOn(OPEN));
  }
}
