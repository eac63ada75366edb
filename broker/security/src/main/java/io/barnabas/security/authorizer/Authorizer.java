package io.barnabas.security.authorizer;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;

import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.security.HostPatterns;
import io.barnabas.settings.PluginSettings;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides a client's permissions as Apache Kafka's StandardAuthorizer does. Super users may do
 * everything. A matching DENY ACL overrides all ALLOW ACLs, and nothing is allowed without an ACL.
 * The result is a pure function of the ACLs.
 *
 * @param superUsers principals such as User:admin
 * @param allowsWithoutRules whether resources without any ACL are open to all. Unlike in Kafka,
 *     users and delegation tokens never are.
 */
public record Authorizer(Set<String> superUsers, boolean allowsWithoutRules) {
  private static final String EVERYBODY = "User:*";

  /** An ALLOW rule for one of these operations also allows to describe the resource. */
  private static final Set<AclOperation> IMPLY_DESCRIBE =
      Set.of(
          AclOperation.DESCRIBE,
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.DELETE,
          AclOperation.ALTER);

  private static final Set<AclOperation> IMPLY_DESCRIBE_CONFIGS =
      Set.of(AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);

  public Authorizer {
    superUsers = Set.copyOf(superUsers);
  }

  /**
   * The client whose access is being authorized.
   *
   * @param principal its authenticated name, such as User:alice
   * @param host its IP address as text
   */
  public record Subject(String principal, String host) {}

  /**
   * The result of an authorization check.
   *
   * @param rule the ACL that decided; empty if none matched
   */
  public record Verdict(boolean isAllowed, Reason reason, Optional<AclBinding> rule) {
    private Verdict(boolean isAllowed, Reason reason) {
      this(isAllowed, reason, Optional.empty());
    }

    private static Verdict by(AclBinding rule) {
      return new Verdict(rule.entry().permissionType() == ALLOW, Reason.RULE, Optional.of(rule));
    }
  }

  public enum Reason {
    SUPER_USER,
    /** An ACL matches the client and the operation, and allows or denies it. */
    RULE,
    /** There are rules for the resource, and none of them fits the client and the operation. */
    NO_RULE_FITS,
    /** There is no rule for the resource at all. */
    NO_RULES
  }

  /**
   * Returns whether a value of authorizer.class.name names a plug-in, which decides in place of
   * this class.
   */
  public static boolean isPlugin(String className) {
    return PluginSettings.isPlugin(className);
  }

  /** Decides about one operation on one resource. */
  public Verdict decide(
      SecurityImage security,
      Subject subject,
      AclOperation operation,
      ResourceType type,
      String name) {
    if (superUsers.contains(subject.principal())) {
      return new Verdict(true, Reason.SUPER_USER);
    }
    Optional<Verdict> allowed = Optional.empty();
    boolean hasRules = false;
    for (ResourcePattern pattern : security.aclIndex().patternsOf(type, name)) {
      hasRules = true;
      for (String principal : new String[] {subject.principal(), EVERYBODY}) {
        for (AclBinding rule : security.aclIndex().rules(pattern, principal)) {
          if (matchesHostAndOperation(rule.entry(), subject.host(), operation)) {
            if (rule.entry().permissionType() == DENY) {
              return Verdict.by(rule);
            }
            allowed = Optional.of(Verdict.by(rule));
          }
        }
      }
    }
    boolean hadRules = hasRules;
    return allowed.orElseGet(() ->
        hadRules
            ? new Verdict(false, Reason.NO_RULE_FITS)
            : new Verdict(isOpenWithoutAcls(type), Reason.NO_RULES));
  }

  /**
   * Returns whether resources of this type are open to all when they have no ACL. Users and
   * delegation tokens never are, because operations on them let a client authenticate as another
   * user.
   */
  private boolean isOpenWithoutAcls(ResourceType type) {
    return allowsWithoutRules && type != ResourceType.USER && type != ResourceType.DELEGATION_TOKEN;
  }

  private static boolean matchesHostAndOperation(
      AccessControlEntry entry, String host, AclOperation operation) {
    return HostPatterns.includes(entry.host(), host)
        && (entry.operation() == AclOperation.ALL
            || entry.operation() == operation
            || (entry.permissionType() == ALLOW && isImplied(operation, entry.operation())));
  }

  private static boolean isImplied(AclOperation wanted, AclOperation allowed) {
    return switch (wanted) {
      case DESCRIBE -> IMPLY_DESCRIBE.contains(allowed);
      case DESCRIBE_CONFIGS -> IMPLY_DESCRIBE_CONFIGS.contains(allowed);
      default -> false;
    };
  }

  /**
   * Whether there may be any resource of a type on which the operation is allowed. Looks at all
   * rules.
   */
  public boolean allowsOnAnyResource(
      SecurityImage security, Subject subject, AclOperation operation, ResourceType type) {
    // As in Kafka, a check of an arbitrary name covers super users and resources without ACLs.
    if (decide(security, subject, operation, type, "hardcode").isAllowed()) {
      return true;
    }
    Set<ResourcePattern> allowed = new HashSet<>();
    Set<ResourcePattern> denied = new HashSet<>();
    for (AclBinding rule : security.acls().values()) {
      AccessControlEntry entry = rule.entry();
      if (rule.pattern().resourceType() == type
          && (entry.operation() == operation || entry.operation() == AclOperation.ALL)
          && (entry.principal().equals(subject.principal()) || entry.principal().equals(EVERYBODY))
          && HostPatterns.includes(entry.host(), subject.host())) {
        (entry.permissionType() == DENY ? denied : allowed).add(rule.pattern());
      }
    }
    ResourcePattern all =
        new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL);
    return !denied.contains(all)
        && allowed.stream().anyMatch(pattern -> pattern.equals(all) || !isCovered(pattern, denied));
  }

  /**
   * Whether a principal may have fewer permissions at one address than another. Scans all ACLs.
   *
   * @param host the address as text; empty if it is unknown
   */
  public boolean limitsHost(SecurityImage security, String principal, Optional<String> host) {
    return !superUsers.contains(principal)
        && security.acls().values().stream()
            .map(AclBinding::entry)
            .filter(
                entry -> entry.principal().equals(principal) || entry.principal().equals(EVERYBODY))
            .filter(entry -> !entry.host().equals("*"))
            .anyMatch(entry ->
                host.isEmpty()
                    || HostPatterns.includes(entry.host(), host.get())
                        == (entry.permissionType() == DENY));
  }

  /** Whether a denied pattern covers all resources of this one. */
  private static boolean isCovered(ResourcePattern pattern, Set<ResourcePattern> denied) {
    if (pattern.patternType() == PatternType.LITERAL && denied.contains(pattern)) {
      return true;
    }
    for (int length = 1; length <= pattern.name().length(); length++) {
      String prefix = pattern.name().substring(0, length);
      if (denied.contains(
          new ResourcePattern(pattern.resourceType(), prefix, PatternType.PREFIXED))) {
        return true;
      }
    }
    return false;
  }
}
