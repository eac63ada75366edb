package io.barnabas.admin.security;

import io.barnabas.admin.VisibleText;
import io.barnabas.metadata.security.HostPatterns;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds ACLs that do not match the clients or resources that they seem to name. Nodes store them,
 * as Kafka's brokers do, and a denial of this kind looks active while it denies nothing.
 */
public final class AclDefects {
  private AclDefects() {}

  /** A stored ACL, with a sentence that says what is wrong with it. */
  public record Defect(Acl acl, String reason) {}

  /**
   * Finds the stored ACLs with a defect, in the order of {@link Acls#sorted}. A plug-in may use
   * principals of any type, so with one, only invisible characters count.
   */
  public static List<Defect> ofStored(Collection<AclBinding> acls, AclRules rules) {
    boolean hasOwnTypes = rules.hasPlugin() || rules.hasPrincipalBuilder();
    return acls.stream()
        .flatMap(acl ->
            (hasOwnTypes ? invisible(acl).or(() -> inCluster(acl, rules)) : of(acl, rules))
                .map(reason -> Map.entry(acl, reason)).stream())
        .sorted(Map.Entry.comparingByKey(Acls.ORDER))
        .map(it -> new Defect(Acl.of(it.getKey()), it.getValue()))
        .toList();
  }

  /**
   * Checks ACLs before they are created. A broker's settings are read only if an ACL can match
   * solely with a plug-in.
   *
   * @throws io.barnabas.admin.InvalidArgumentException for the first ACL with a defect
   */
  public static void refuse(Admin admin, Collection<AclBinding> acls) {
    acls.forEach(acl -> Principals.refuse(inText(acl)));
    Optional<String> needsPlugin =
        acls.stream().flatMap(acl -> inCluster(acl, AclRules.STRICT).stream()).findFirst();
    if (needsPlugin.isEmpty()) {
      return;
    }
    Optional<AclRules> rules = AclRules.readIfAllowed(admin);
    if (rules.isEmpty()) {
      Principals.refuse(
          needsPlugin.map(
              "%s To check for a plug-in, you need describe-configs on the cluster."::formatted));
    }
    acls.forEach(acl -> Principals.refuse(inCluster(acl, rules.orElseThrow())));
  }

  /**
   * Says why {@link #refuse} refuses an ACL in a cluster with these rules; empty if it does not.
   */
  public static Optional<String> of(AclBinding acl, AclRules rules) {
    return inText(acl).or(() -> inCluster(acl, rules));
  }

  /** The defects that the text of an ACL shows, in any cluster. */
  private static Optional<String> inText(AclBinding acl) {
    ResourcePattern pattern = acl.pattern();
    boolean isOwner = pattern.resourceType() == ResourceType.USER && pattern.name().contains(":");
    return Principals.defect(acl.entry().principal())
        .or(() -> invisible(acl))
        .or(() ->
            isOwner && pattern.patternType() == PatternType.LITERAL
                ? Principals.defect(pattern.name())
                : Optional.empty());
  }

  private static Optional<String> invisible(AclBinding acl) {
    return VisibleText.defect("principal", acl.entry().principal())
        .or(() -> VisibleText.defect("resource name", acl.pattern().name()))
        .or(() -> VisibleText.defect("host", acl.entry().host()));
  }

  /** The defects that a plug-in could remove, by building other principals or by other matching. */
  private static Optional<String> inCluster(AclBinding acl, AclRules rules) {
    String principal = acl.entry().principal();
    String host = acl.entry().host();
    if (rules.hasPlugin()) {
      return Optional.empty();
    }
    Optional<String> wrongType = ofType(principal, rules);
    if (wrongType.isPresent()) {
      return wrongType;
    }
    if (principal.endsWith("*") && !principal.equals(Principals.USER + "*")) {
      return Optional.of(
          "An ACL takes the star in '%s' literally. Name each user, or write '*' for all users."
              .formatted(principal));
    }
    if (isOwnerWithoutType(acl.pattern())) {
      return Optional.of(
          "The owner of tokens is a principal. Write User:%s.".formatted(acl.pattern().name()));
    }
    if (!HostPatterns.isWellFormed(host)) {
      return Optional.of(
          ("An ACL compares its host with a client's IP address, and '%s' is none. Write an address"
                  + " such as 10.0.0.7, a range such as 10.0.0.0/8, or '*' for all.")
              .formatted(host));
    }
    return Optional.empty();
  }

  private static boolean isOwnerWithoutType(ResourcePattern pattern) {
    return pattern.resourceType() == ResourceType.USER
        && pattern.patternType() == PatternType.LITERAL
        && !pattern.name().contains(":")
        && !pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
  }

  /** Says that no client can have a principal's type; empty if a client can. */
  static Optional<String> ofType(String principal, AclRules rules) {
    return principal.startsWith(Principals.USER) || rules.hasPrincipalBuilder()
        ? Optional.empty()
        : Optional.of(
            ("No client is '%s', because every principal has the type User unless a plug-in builds"
                    + " it. For the user of that name, write User:%s.")
                .formatted(principal, principal));
  }
}
