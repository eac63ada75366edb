package io.barnabas.admin.security;

import io.barnabas.admin.InvalidArgumentException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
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
 * The ACLs that well-known programs need for their own topics, groups and transactions. The ACLs
 * for the topics that users copy or process are not among them.
 */
public enum AclPreset {
  /**
   * The ACLs for the workers of one Kafka Connect cluster, named by their group.id. The topics are
   * those of Kafka's example file. Each sink reads as the group connect-NAME. Sources have
   * transactions if exactly.once.source.support is enabled.
   */
  CONNECT("connect", "group.id", "connect-cluster") {
    @Override
    void addTo(Rules rules, String group) {
      for (String topic : List.of("connect-configs", "connect-offsets", "connect-status")) {
        rules.addTopic(topic, STORE);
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
   * The ACLs for one Kafka Streams application, named by its application.id, which is also its
   * group and the prefix of its own topics and transactions. The application deletes records that
   * it has processed.
   */
  STREAMS("streams", "application.id", null) {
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

  /**
   * The ACLs for MirrorMaker 2 in the source cluster, named by the alias of the target cluster.
   * MirrorMaker writes its offset syncs there, and copies its own heartbeats.
   */
  MIRROR_SOURCE("mirror-source", "alias of the target cluster", null) {
    @Override
    void addTo(Rules rules, String target) {
      addMirrorWorker(rules, target);
      rules.addTopic(
          "mm2-offset-syncs." + target + ".internal",
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.CREATE);
      rules.addTopic(HEARTBEATS, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
    }
  },

  /**
   * The ACLs for MirrorMaker 2 in the target cluster, named by the alias of the source cluster.
   * They do not let it copy ACLs, because with that permission it could allow itself everything.
   */
  MIRROR_TARGET("mirror-target", "alias of the source cluster", null) {
    @Override
    void addTo(Rules rules, String source) {
      addMirrorWorker(rules, source);
      rules.addTopic(
          source + ".checkpoints.internal",
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.CREATE);
      rules.addTopic(
          source + "." + HEARTBEATS,
          AclOperation.WRITE,
          AclOperation.CREATE,
          AclOperation.ALTER_CONFIGS);
    }
  },

  /** The ACLs for Confluent's Schema Registry, named by its schema.registry.group.id. */
  SCHEMA_REGISTRY("schema-registry", "group", "schema-registry") {
    @Override
    void addTo(Rules rules, String group) {
      rules.addTopic("_schemas", STORE);
      rules.addTopic(
          Topic.GROUP_METADATA_TOPIC_NAME, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);
      rules.add(ResourceType.GROUP, group, PatternType.LITERAL, AclOperation.READ);
    }
  },

  /** The ACLs for a read-only console. The name is the topic that it may read, or * for all. */
  CONSOLE("console", "topic", "*") {
    @Override
    void addTo(Rules rules, String topics) {
      rules.addTopic(topics, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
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

  private static final String HEARTBEATS = "heartbeats";

  private final String program;

  /**
   * What the name that follows the program in the command stands for, such as application.id. It
   * appears in the error about a missing name.
   */
  private final String meaning;

  private final @Nullable String usualName;

  AclPreset(String program, String meaning, @Nullable String usualName) {
    this.program = program;
    this.meaning = meaning;
    this.usualName = usualName;
  }

  /**
   * Adds the ACLs for the Connect worker that MirrorMaker runs in each of the two clusters. The
   * worker writes heartbeats, and its group and topics are named after the other cluster.
   */
  private static void addMirrorWorker(Rules rules, String other) {
    for (String store : List.of("configs", "offsets", "status")) {
      rules.addTopic("mm2-%s.%s.internal".formatted(store, other), STORE);
    }
    rules.add(ResourceType.GROUP, other + "-mm2", PatternType.LITERAL, AclOperation.READ);
    rules.addTopic(HEARTBEATS, AclOperation.WRITE, AclOperation.CREATE);
  }

  /**
   * Finds the preset of a program.
   *
   * @param program as in the command, such as schema-registry
   */
  public static AclPreset of(String program) {
    return Arrays.stream(values())
        .filter(preset -> preset.program.equals(program))
        .findFirst()
        .orElseThrow(() ->
            new InvalidArgumentException(
                "There is no preset for %s, only for %s.".formatted(program, programs())
                    + " For other programs use 'barnabas acls create'."));
  }

  private static String programs() {
    return Arrays.stream(values()).map(preset -> preset.program).collect(Collectors.joining(", "));
  }

  /**
   * The ACLs of this preset for one user.
   *
   * @param principal the user, such as User:alice
   * @param host the address from which the program connects; * means any
   * @param name the program's name in the cluster; empty means the program's default
   */
  public List<AclBinding> rules(String principal, String host, Optional<String> name) {
    String used =
        name.or(() -> Optional.ofNullable(usualName))
            .orElseThrow(() ->
                new InvalidArgumentException("Give the %s after %s.".formatted(meaning, program)));
    Rules rules = new Rules(principal, host, new ArrayList<>());
    addTo(rules, used);
    return rules.all();
  }

  /** Adds the ACLs for a program with this name. */
  abstract void addTo(Rules rules, String name);

  /** Collects ACLs that allow something to one user. */
  public record Rules(String principal, String host, List<AclBinding> all) {
    void addTopic(String name, AclOperation... operations) {
      add(ResourceType.TOPIC, name, PatternType.LITERAL, operations);
    }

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
