package io.barnabas.admin.security;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.VisibleText;
import java.util.Locale;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** An ACL, with the names of its permission and its operation as people write them. */
public record Acl(
    String principal,
    String permission,
    String operation,
    ResourceType resourceType,
    String resourceName,
    PatternType patternType,
    String host) {
  static Acl of(AclBinding binding) {
    AccessControlEntry entry = binding.entry();
    ResourcePattern pattern = binding.pattern();
    return new Acl(
        entry.principal(),
        text(entry.permissionType()),
        text(entry.operation()),
        pattern.resourceType(),
        pattern.name(),
        pattern.patternType(),
        entry.host());
  }

  /**
   * Converts this ACL to Kafka's {@code AclBinding}. The principal may lack its type, as in the
   * commands.
   *
   * @throws InvalidArgumentException if a part is empty, unknown, or valid only in a filter
   */
  AclBinding binding() {
    AclPermissionType type = AclPermissionType.fromString(permission);
    if (type != AclPermissionType.ALLOW && type != AclPermissionType.DENY) {
      throw new InvalidArgumentException("The permission of an ACL is allow or deny.");
    }
    if (!patternType.isSpecific() || resourceType == ResourceType.ANY || resourceType.isUnknown()) {
      throw new InvalidArgumentException(
          "An ACL is for one type of resource, and its pattern is LITERAL or PREFIXED.");
    }
    if (principal.isEmpty() || resourceName.isEmpty() || host.isEmpty()) {
      throw new InvalidArgumentException(
          "An ACL needs a user, a resource name and a host; * means all.");
    }
    return new AclBinding(
        new ResourcePattern(resourceType, resourceName, patternType),
        new AccessControlEntry(principalOf(principal), host, parseOperation(operation), type));
  }

  /** The resource, such as {@code topic orders}. */
  public String resource() {
    return text(new ResourcePattern(resourceType, resourceName, patternType));
  }

  public boolean isDenial() {
    return permission.equals(text(AclPermissionType.DENY));
  }

  /** This ACL in words, such as {@code deny User:alice read on topic orders from any host}. */
  public String describe() {
    return "%s %s %s on %s from %s"
        .formatted(
            permission,
            VisibleText.show(principal),
            operation,
            resource(),
            host.equals("*") ? "any host" : VisibleText.show(host));
  }

  /** A resource as tables show it, such as {@code topic orders}. */
  public static String text(ResourcePattern pattern) {
    String type = text(pattern.resourceType());
    return pattern.resourceType() == ResourceType.CLUSTER
        ? type
        : "%s %s%s"
            .formatted(
                type,
                VisibleText.show(pattern.name()),
                pattern.patternType() == PatternType.PREFIXED ? "…" : "");
  }

  /** The name of an operation, a permission or a resource type, such as describe-configs. */
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * The principal that a text names among stored ACLs: User:alice for alice, and a text with a
   * colon as it is. {@link Principals#parse} is for new ACLs.
   */
  public static String principalOf(String user) {
    return user.contains(":") ? user : "User:" + user;
  }

  /** Parses an operation, such as read or describe-configs. */
  public static AclOperation parseOperation(String text) {
    AclOperation operation =
        AclOperation.fromString(text.toUpperCase(Locale.ROOT).replace('-', '_'));
    if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
      throw new InvalidArgumentException(
          ("There is no operation %s. Use read, write, create, delete, alter, describe,"
                  + " describe-configs, alter-configs, cluster-action, idempotent-write,"
                  + " create-tokens, describe-tokens or all.")
              .formatted(text));
    }
    return operation;
  }
}
