package io.barnabas.admin.security;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.security.AclEffect.DeniedClient;
import io.barnabas.admin.security.AclEffect.Loss;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.security.HostPatterns;
import io.barnabas.reports.clients.TopicTraffic;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds the permissions that an ACL change would remove, by running the nodes' authorizer on the
 * ACLs before and after. A change can remove only what an ACL for an overlapping resource allowed,
 * or what was open to all, so only those cases are tried.
 */
final class AclComparison {
  private static final int MAX_LISTED = 100;
  private static final String ANY = "*";
  private static final String EVERYBODY = "User:*";

  private final Optional<AclRules> rules;
  private final Authorizer authorizer;
  private final Set<AclBinding> before;
  private final Set<AclBinding> after;
  private final SecurityImage beforeImage;
  private final SecurityImage afterImage;

  /** The ACLs before the change, sorted by name, so that those under a prefix are neighbours. */
  private final NavigableMap<String, List<AclBinding>> beforeByName = new TreeMap<>();

  private record Case(String principal, String host, ResourcePattern resource) {}

  AclComparison(Optional<AclRules> rules, Set<AclBinding> before, Set<AclBinding> after) {
    this.rules = rules;
    this.before = before;
    this.after = after;
    authorizer = rules.orElse(AclRules.STRICT).authorizer();
    beforeImage = AclRules.imageOf(before);
    afterImage = AclRules.imageOf(after);
    before.forEach(
        acl -> beforeByName.computeIfAbsent(acl.pattern().name(), _ -> new ArrayList<>()).add(acl));
  }

  AclEffect effect(Subject caller, List<ClientView> clients) {
    List<AclBinding> created = after.stream().filter(each -> !before.contains(each)).toList();
    List<AclBinding> deleted = before.stream().filter(each -> !after.contains(each)).toList();
    List<Loss> losses =
        Stream.concat(created.stream().filter(this::mayRestrict), deleted.stream())
            .map(each -> new Case(each.entry().principal(), each.entry().host(), each.pattern()))
            .distinct()
            .flatMap(this::casesToCheck)
            .flatMap(each -> loss(each).stream())
            .distinct()
            .limit(MAX_LISTED + 1)
            .toList();
    List<DeniedClient> denied =
        clients.stream()
            .filter(client -> client.connections() > 0)
            .flatMap(client ->
                Stream.concat(
                    denied(client, WRITE, client.produced()),
                    denied(client, READ, client.fetched())))
            .limit(MAX_LISTED + 1)
            .toList();
    boolean isEnforced = rules.orElse(AclRules.STRICT).isEnforced();
    return new AclEffect(
        Acls.sorted(created),
        Acls.sorted(deleted),
        losses.stream().limit(MAX_LISTED).toList(),
        denied.stream().limit(MAX_LISTED).toList(),
        isEnforced && locksOut(caller, created, deleted),
        isEnforced,
        rules.filter(known -> !known.hasPlugin()).isPresent(),
        Math.max(losses.size(), denied.size()) > MAX_LISTED);
  }

  /**
   * Returns whether the change would take Alter or Describe on the cluster from the caller, which
   * could then no longer manage ACLs. The caller has both now, so only the state after the change
   * is checked.
   */
  private boolean locksOut(Subject caller, List<AclBinding> created, List<AclBinding> deleted) {
    return Stream.concat(created.stream(), deleted.stream())
            .anyMatch(each -> each.pattern().resourceType() == ResourceType.CLUSTER)
        && Stream.of(ALTER, DESCRIBE)
            .anyMatch(operation ->
                !authorizer
                    .decide(
                        afterImage, caller, operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
                    .isAllowed());
  }

  /** A new ACL takes access away if it denies, or if its resource was open to all. */
  private boolean mayRestrict(AclBinding created) {
    return created.entry().permissionType() == AclPermissionType.DENY
        || authorizer.allowsWithoutRules();
  }

  private Stream<Case> casesToCheck(Case changed) {
    String principal = changed.principal();
    String host = changed.host();
    ResourcePattern pattern = changed.resource();
    Stream<Case> overlapping =
        namesThatMayOverlap(pattern)
            .flatMap(name -> beforeByName.getOrDefault(name, List.of()).stream())
            .filter(other -> covers(other.pattern(), pattern) || covers(pattern, other.pattern()))
            .map(other ->
                new Case(
                    principal.equals(EVERYBODY) ? other.entry().principal() : principal,
                    host.equals(ANY) ? other.entry().host() : host,
                    covers(other.pattern(), pattern) ? pattern : other.pattern()));
    return Stream.concat(Stream.of(changed, new Case(EVERYBODY, ANY, pattern)), overlapping)
        .distinct();
  }

  /** Returns the wildcard, the prefixes of the pattern's name, and the names that it covers. */
  private Stream<String> namesThatMayOverlap(ResourcePattern pattern) {
    String name = pattern.name();
    boolean isPrefix = pattern.patternType() == PatternType.PREFIXED;
    if (!isPrefix && name.equals(ANY)) {
      return beforeByName.keySet().stream();
    }
    Stream<String> wider =
        Stream.concat(
            Stream.of(ANY),
            IntStream.rangeClosed(1, name.length()).mapToObj(end -> name.substring(0, end)));
    return isPrefix
        ? Stream.concat(
            wider, beforeByName.subMap(name, name + Character.MAX_VALUE).keySet().stream())
        : wider;
  }

  private static boolean covers(ResourcePattern wide, ResourcePattern narrow) {
    return wide.resourceType() == narrow.resourceType()
        && (wide.patternType() == PatternType.PREFIXED
            ? narrow.name().startsWith(wide.name())
            : wide.name().equals(ANY) || wide.equals(narrow));
  }

  private Optional<Loss> loss(Case asked) {
    // The first address of a range stands for the range.
    String first = asked.host().split("/", 2)[0];
    Subject subject = new Subject(asked.principal(), HostPatterns.canonical(first).orElse(first));
    ResourcePattern resource = asked.resource();
    // A name that no literal ACL has stands for a prefix.
    String name = resource.name() + (resource.patternType() == PatternType.PREFIXED ? "\0" : "");
    List<String> lost =
        operationsOn(resource.resourceType()).stream()
            .filter(operation -> isLost(subject, operation, resource.resourceType(), name))
            .map(Acl::text)
            .toList();
    return lost.isEmpty()
        ? Optional.empty()
        : Optional.of(new Loss(asked.principal(), asked.host(), Acl.text(resource), lost));
  }

  private Stream<DeniedClient> denied(
      ClientView client, AclOperation operation, List<TopicTraffic> topics) {
    Subject subject = new Subject(client.key().principal(), client.key().host());
    return topics.stream()
        .filter(each -> isLost(subject, operation, ResourceType.TOPIC, each.topic()))
        .map(each -> new DeniedClient(client.key(), Acl.text(operation), each.topic()));
  }

  private boolean isLost(Subject subject, AclOperation operation, ResourceType type, String name) {
    return authorizer.decide(beforeImage, subject, operation, type, name).isAllowed()
        && !authorizer.decide(afterImage, subject, operation, type, name).isAllowed();
  }

  private static List<AclOperation> operationsOn(ResourceType type) {
    return switch (type) {
      case TOPIC ->
          List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case GROUP -> List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
      case CLUSTER ->
          List.of(
              CREATE,
              ALTER,
              DESCRIBE,
              DESCRIBE_CONFIGS,
              ALTER_CONFIGS,
              CLUSTER_ACTION,
              IDEMPOTENT_WRITE);
      case TRANSACTIONAL_ID -> List.of(WRITE, DESCRIBE);
      case USER -> List.of(CREATE_TOKENS, DESCRIBE_TOKENS);
      case DELEGATION_TOKEN, ANY, UNKNOWN -> List.of(DESCRIBE);
    };
  }
}
