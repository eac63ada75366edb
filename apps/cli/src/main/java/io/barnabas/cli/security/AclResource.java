package io.barnabas.cli.security;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.security.Acl;
import java.util.Optional;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the resource of an ACL, such as {@code --topic orders}. */
final class AclResource {
  @Option(names = "--topic", paramLabel = "NAME", description = "A topic; * means all.")
  private @Nullable String topic;

  @Option(names = "--group", paramLabel = "NAME", description = "A consumer group; * means all.")
  private @Nullable String group;

  @Option(
      names = "--transactional-id",
      paramLabel = "NAME",
      description = "The transactional.id of a producer; * means all.")
  private @Nullable String transactionalId;

  @Option(names = "--cluster", description = "The cluster itself.")
  private boolean cluster;

  @Option(
      names = "--token-owner",
      paramLabel = "NAME",
      description = "A user, for the operations create-tokens and describe-tokens; * means all.")
  private @Nullable String tokenOwner;

  @Option(
      names = "--delegation-token",
      paramLabel = "ID",
      description = "A delegation token, for describe; * means all.")
  private @Nullable String delegationToken;

  @Option(
      names = "--prefix",
      description = "Match all resources whose names start with the given name.")
  private boolean prefix;

  /** The resource that the options name; empty if they name none. */
  Optional<ResourcePattern> find() {
    Optional<ResourcePattern> found = Optional.empty();
    int count = 0;
    for (ResourceType type :
        new ResourceType[] {
          ResourceType.TOPIC,
          ResourceType.GROUP,
          ResourceType.TRANSACTIONAL_ID,
          ResourceType.CLUSTER,
          ResourceType.USER,
          ResourceType.DELEGATION_TOKEN
        }) {
      String name = name(type);
      if (name != null) {
        count++;
        boolean isPrefix = prefix && type != ResourceType.CLUSTER;
        found =
            Optional.of(
                new ResourcePattern(
                    type, name, isPrefix ? PatternType.PREFIXED : PatternType.LITERAL));
      }
    }
    if (count > 1) {
      throw new InvalidArgumentException("An ACL is for one resource: name only one.");
    }
    return found;
  }

  private @Nullable String name(ResourceType type) {
    return switch (type) {
      case TOPIC -> topic;
      case GROUP -> group;
      case TRANSACTIONAL_ID -> transactionalId;
      case USER -> tokenOwner == null ? null : userResource(tokenOwner);
      case DELEGATION_TOKEN -> delegationToken;
      default -> cluster ? Resource.CLUSTER_NAME : null;
    };
  }

  /**
   * Returns the ACL resource name for a user: its principal, such as User:alice, or plain * for all
   * users.
   */
  private static String userResource(String user) {
    String principal = Acl.principalOf(user);
    return principal.equals("User:*") ? ResourcePattern.WILDCARD_RESOURCE : principal;
  }

  /** Returns the ACL resource that the options name, and throws a usage error if they name none. */
  ResourcePattern require() {
    return find()
        .orElseThrow(() ->
            new InvalidArgumentException(
                "Name a resource: --topic, --group, --transactional-id, --cluster,"
                    + " --token-owner or --delegation-token."));
  }

  /**
   * A filter for ACLs about the named resource. Without {@code --prefix} it also finds the ACLs for
   * prefixes and for * that cover the resource. If no resource is named, it finds all ACLs.
   */
  ResourcePatternFilter filter() {
    return find()
        .map(pattern ->
            new ResourcePatternFilter(
                pattern.resourceType(),
                pattern.name(),
                prefix ? PatternType.PREFIXED : PatternType.MATCH))
        .orElse(ResourcePatternFilter.ANY);
  }
}
