package io.barnabas.admin.security;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.metadata.security.HostPatterns;
import io.barnabas.reports.json.Json;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.security.authorizer.Authorizer.Subject;
import io.barnabas.security.authorizer.Authorizer.Verdict;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Lists, creates, deletes and tests ACLs. Lists are sorted by principal, resource and operation.
 */
public final class Acls {
  /**
   * The client ID with which an admin client may manage ACLs even where they are not enforced.
   * Kafka's tools may not.
   */
  public static final String CLIENT_ID = "barnabas-acls";

  static final Comparator<AclBinding> ORDER =
      Comparator.comparing((AclBinding acl) -> acl.entry().principal())
          .thenComparing(acl -> Acl.text(acl.pattern()))
          .thenComparing(acl -> acl.entry().operation());

  private Acls() {}

  /**
   * Whether a principal may perform an operation.
   *
   * @param isEnforced whether the nodes refuse anything
   * @param rule the ACL that decides, if one does
   */
  public record Decision(
      boolean isAllowed,
      boolean isEnforced,
      Authorizer.Reason reason,
      @Json.OmitEmpty Optional<Acl> rule) {}

  /** The ACLs for these resources, of one principal or of all. */
  public static List<Acl> list(
      Admin admin, ResourcePatternFilter resources, Optional<String> principal) {
    return sorted(
        Blocking.await(
            admin
                .describeAcls(filter(resources, principal, Optional.empty(), AclOperation.ANY))
                .values()));
  }

  /**
   * Returns all ACLs. If the cluster has no authorizer and therefore lists none, as Kafka does, or
   * has a plug-in that cannot list any, it passes the node's explanation to {@code whenUnlisted},
   * and returns none.
   */
  public static Collection<AclBinding> allIfListed(Admin admin, Consumer<String> whenUnlisted) {
    try {
      return Blocking.await(admin.describeAcls(AclBindingFilter.ANY).values());
    } catch (UnknownServerException | SecurityDisabledException e) {
      whenUnlisted.accept(String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  /**
   * Creates ACLs, and returns them.
   *
   * @throws InvalidArgumentException if one has a {@linkplain AclDefects defect}; none is created
   */
  public static List<Acl> create(Admin admin, List<AclBinding> acls) {
    AclDefects.refuse(admin, acls);
    Blocking.await(admin.createAcls(acls).all());
    return sorted(acls);
  }

  public static void deleteExactly(Admin admin, List<AclBinding> acls) {
    Blocking.await(admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList()).all());
  }

  /** Deletes the ACLs that match, and returns them. Without operations, all operations match. */
  public static List<Acl> delete(
      Admin admin,
      ResourcePatternFilter resources,
      Optional<String> principal,
      Optional<String> host,
      List<AclOperation> operations) {
    List<AclBindingFilter> filters =
        (operations.isEmpty() ? List.of(AclOperation.ANY) : operations)
            .stream().map(operation -> filter(resources, principal, host, operation)).toList();
    return sorted(Blocking.await(admin.deleteAcls(filters).all()));
  }

  /**
   * Evaluates whether a principal may perform an operation on a resource, as the nodes would, from
   * the cluster's ACLs and the settings of one broker.
   */
  public static Decision test(
      Admin admin, Subject subject, AclOperation operation, ResourcePattern resource) {
    AclRules rules = AclRules.read(admin);
    if (rules.hasPlugin()) {
      throw new AdminException(
          "An authorizer plug-in decides in this cluster, so the ACLs do not tell what is allowed."
              + " Try the operation as that user.");
    }
    Principals.refuse(AclDefects.ofType(subject.principal(), rules));
    String address =
        HostPatterns.canonical(subject.host())
            .orElseThrow(() ->
                new InvalidArgumentException(
                    "A client's host is an IP address such as 10.0.0.7, and '%s' is none."
                        .formatted(subject.host())));
    Collection<AclBinding> acls = Blocking.await(admin.describeAcls(AclBindingFilter.ANY).values());
    Verdict verdict =
        rules
            .authorizer()
            .decide(
                AclRules.imageOf(acls),
                new Subject(subject.principal(), address),
                operation,
                resource.resourceType(),
                resource.name());
    return new Decision(
        verdict.isAllowed(), rules.isEnforced(), verdict.reason(), verdict.rule().map(Acl::of));
  }

  /**
   * Refuses a topic such as ord*. An ACL takes the star literally, and no topic's name has one.
   *
   * @throws InvalidArgumentException if the ACL could cover no topic for that reason
   */
  public static void refuseWildcard(ResourcePattern pattern) {
    if (hasUselessWildcard(pattern)) {
      throw new InvalidArgumentException(
          ("No topic's name contains a star, so an ACL for '%s' would cover none. For all topics"
               + " that begin with a text, match by prefix, without the star; for all, '*' alone.")
              .formatted(pattern.name()));
    }
  }

  /** Whether a pattern for topics has a star that an ACL would take literally. */
  public static boolean hasUselessWildcard(ResourcePattern pattern) {
    boolean isAll = pattern.name().equals("*") && pattern.patternType() == PatternType.LITERAL;
    return pattern.resourceType() == ResourceType.TOPIC && pattern.name().contains("*") && !isAll;
  }

  private static AclBindingFilter filter(
      ResourcePatternFilter resources,
      Optional<String> principal,
      Optional<String> host,
      AclOperation operation) {
    return new AclBindingFilter(
        resources,
        new AccessControlEntryFilter(
            principal.orElse(null), host.orElse(null), operation, AclPermissionType.ANY));
  }

  public static List<Acl> sorted(Collection<AclBinding> acls) {
    return acls.stream().sorted(ORDER).map(Acl::of).toList();
  }
}
