package io.barnabas.cli.client;

import io.barnabas.cli.WrongUsageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * The access rules that well-known programs need for their own topics, groups and transactions. The
 * rules for the topics that users copy or process are not among them.
 */
enum AclPreset {
  /**
   * The workers of one cluster of Kafka Connect. The name is their group.id. The topics are those
   * of Kafka's example file. Each sink reads as the group connect-NAME. Sources have transactions
   * if exactly.once.source.support is enabled.
   */
  CONNECT("connect", "connect-cluster") {
    @Override
    void addTo(Rules rules, String group) {
      for (String topic : List.of("connect-configs", "connect-offsets", "connect-status")) {
        rules.add(ResourceType.TOPIC, topic, PatternType.LITERAL, STORE);
      }
      rules.add(ResourceType.GROUP, group, PatternType.LITERAL, AclOperation.READ);
      rules.add(ResourceType.GROUP, "connect-", PatternType.PREFIXED, AclOperation.READ);
      rules.add(
          ResourceType.TRANSACTIONAL_ID,
          "connect-cluster-" + group,
          PatternType.LITERAL,
          AclOperation.WRITE);
      rules.add(
          ResourceType.TRANSACTIONAL_ID, group + "-", PatternType.PREFIXED, AclOperation.WRITE);
    }
  },

  /**
   * One application of Kafka Streams. The name is its application.id, which is also its group. The
   * names of its own topics and transactions begin with it. The application deletes records that it
   * has processed.
   */
  STREAMS("streams", null) {
    @Override
    void addTo(Rules rules, String application) {
      rules.add(
          ResourceType.TOPIC,
          application + "-",
          PatternType.PREFIXED,
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.CREATE,
          AclOperation.DELETE);
      rules.add(ResourceType.GROUP, application, PatternType.LITERAL, AclOperation.READ);
      rules.add(
          ResourceType.TRANSACTIONAL_ID,
          application + "-",
          PatternType.PREFIXED,
          AclOperation.WRITE);
    }
  },

  /** Confluent's Schema Registry. The name is its schema.registry.group.id. */
  SCHEMA_REGISTRY("schema-registry", "schema-registry") {
    @Override
    void addTo(Rules rules, String group) {
      rules.add(ResourceType.TOPIC, "_schemas", PatternType.LITERAL, STORE);
      rules.add(
          ResourceType.TOPIC,
          Topic.GROUP_METADATA_TOPIC_NAME,
          PatternType.LITERAL,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS);
      rules.add(ResourceType.GROUP, group, PatternType.LITERAL, AclOperation.READ);
    }
  },

  /** A console that shows everything and changes nothing. The name is a topic, or * for all. */
  CONSOLE("console", "*") {
    @Override
    void addTo(Rules rules, String topics) {
      rules.add(
          ResourceType.TOPIC,
          topics,
          PatternType.LITERAL,
          AclOperation.READ,
          AclOperation.DESCRIBE_CONFIGS);
      for (ResourceType type : List.of(ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
        rules.add(type, "*", PatternType.LITERAL, AclOperation.DESCRIBE);
      }
      rules.add(
          ResourceType.CLUSTER,
          Resource.CLUSTER_NAME,
          PatternType.LITERAL,
          AclOperation.DESCRIBE,
          AclOperation.DESCRIBE_CONFIGS);
    }
  };

  /** The operations of a program on a topic in which it keeps its own data. */
  private static final AclOperation[] STORE = {
    AclOperation.READ, AclOperation.WRITE, AclOperation.CREATE, AclOperation.DESCRIBE_CONFIGS
  };

  private final String program;
  private final @Nullable String usualName;

  AclPreset(String program, @Nullable String usualName) {
    this.program = program;
    this.usualName = usualName;
  }

  /**
   * Finds the preset of a program.
   *
   * @param program as in the command, such as schema-registry
   */
  static AclPreset of(String program) {
    return Arrays.stream(values())
        .filter(preset -> preset.program.equals(program))
        .findFirst()
        .orElseThrow(
            () ->
                new WrongUsageException(
                    "There is no preset for %s, only for connect, streams, schema-registry"
                            .formatted(program)
                        + " and console. For other programs use 'barnabas acls create'."));
  }

  /**
   * The access rules of this preset for one user.
   *
   * @param principal the user, such as User:alice
   * @param host the address from which the program connects; * means any
   * @param name the program's name in the cluster; empty means the program's default
   */
  List<AclBinding> rules(String principal, String host, Optional<String> name) {
    String used =
        name.or(() -> Optional.ofNullable(usualName))
            .orElseThrow(
                () -> new WrongUsageException("Give the application.id after " + program + "."));
    Rules rules = new Rules(principal, host, new ArrayList<>());
    addTo(rules, used);
    return rules.all();
  }

  /** Adds the rules for a program with this name. */
  abstract void addTo(Rules rules, String name);

  /** Collects rules that allow something to one user. */
  record Rules(String principal, String host, List<AclBinding> all) {
    void add(ResourceType type, String name, PatternType pattern, AclOperation... operations) {
      for (AclOperation operation : operations) {
        all.add(
            new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(principal, host, operation, AclPermissionType.ALLOW)));
      }
    }
  }
}
