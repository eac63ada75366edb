package io.barnabas.admin.declared;

import io.barnabas.admin.VisibleText;
import io.barnabas.admin.declared.Declaration.Section;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * The part of a cluster for which a file is responsible. An ACL belongs to the owner of its
 * resource, and not to the owner of its principal, so that no team can grant itself access.
 *
 * @param prefixes of the names, by their key in {@code owns}
 * @param hasCluster whether the ACLs on the cluster and on delegation tokens are included
 */
public record Ownership(Map<String, List<String>> prefixes, boolean hasCluster) {
  private static final String GROUPS = "groups";
  private static final String TRANSACTIONS = "transactional-ids";
  private static final String CLUSTER = "cluster";
  private static final List<String> KINDS =
      List.of("topics", "users", "schemas", GROUPS, TRANSACTIONS);

  static final Ownership NOTHING = new Ownership(Map.of(), false);
  static final Ownership EVERYTHING = new Ownership(ofPrefixes(List.of("")).prefixes(), true);

  /** The names of all kinds that begin with one of these prefixes. */
  static Ownership ofPrefixes(List<String> all) {
    Map<String, List<String>> prefixes = new LinkedHashMap<>();
    KINDS.forEach(kind -> prefixes.put(kind, all));
    return new Ownership(prefixes, false);
  }

  /** Some sections' names with these prefixes. Groups and transactions go with the users. */
  public static Ownership of(List<Section> sections, List<String> all) {
    Map<String, List<String>> prefixes = new LinkedHashMap<>();
    sections.forEach(section -> prefixes.put(section.key(), all));
    for (String kind : List.of(GROUPS, TRANSACTIONS)) {
      prefixes.put(kind, sections.contains(Section.USERS) ? all : List.of());
    }
    return new Ownership(prefixes, false);
  }

  /** Parses the key owns. Groups and transactions default to the prefixes of topics and users. */
  static Ownership parse(Value owns) {
    owns.allowKeys(Stream.concat(KINDS.stream(), Stream.of(CLUSTER)).toList());
    Map<String, List<String>> prefixes = new LinkedHashMap<>();
    List<String> defaults = new ArrayList<>();
    for (String kind : KINDS) {
      List<String> given =
          owns.get(kind).map(Value::items).orElse(List.of()).stream()
              .map(item -> item.visibleText("prefix"))
              .toList();
      boolean hasDefault = kind.equals(GROUPS) || kind.equals(TRANSACTIONS);
      prefixes.put(kind, hasDefault && owns.get(kind).isEmpty() ? List.copyOf(defaults) : given);
      if (kind.equals(Section.TOPICS.key()) || kind.equals(Section.USERS.key())) {
        defaults.addAll(given);
      }
    }
    return new Ownership(prefixes, owns.isTrue(CLUSTER));
  }

  private List<String> prefixesOf(String kind) {
    return prefixes.getOrDefault(kind, List.of());
  }

  public boolean hasAny(Section section) {
    return !prefixesOf(section.key()).isEmpty();
  }

  /** Whether there can be an ACL that this covers. */
  public boolean hasAnyResource() {
    return hasCluster
        || Stream.of(Section.TOPICS.key(), Section.USERS.key(), GROUPS, TRANSACTIONS)
            .anyMatch(kind -> !prefixesOf(kind).isEmpty());
  }

  /** Whether this includes a name. That of a user is as in {@link Names#ofPrincipal}. */
  public boolean has(Section section, String name) {
    return has(section.key(), name);
  }

  private boolean has(String kind, String name) {
    return prefixesOf(kind).stream().anyMatch(name::startsWith);
  }

  /** Whether this includes all resources that an ACL's pattern matches. */
  public boolean covers(ResourcePattern pattern) {
    String name = isWildcard(pattern) ? "" : pattern.name();
    return switch (kindOf(pattern)) {
      case CLUSTER -> hasCluster;
      case "users" -> has(Section.USERS, Names.ofPrincipal(name));
      case String kind -> has(kind, name);
    };
  }

  /**
   * Whether an ACL with this pattern can affect access to anything that this includes. One on the
   * cluster always can, because alter on the cluster allows creating any other ACL.
   */
  boolean isAffectedBy(ResourcePattern pattern) {
    String kind = kindOf(pattern);
    if (covers(pattern) || isOnCluster(pattern)) {
      return true;
    }
    String start = isWildcard(pattern) ? "" : pattern.name();
    boolean isOnUsers = kind.equals(Section.USERS.key());
    return (isWildcard(pattern) || pattern.patternType() == PatternType.PREFIXED)
        && prefixesOf(kind).stream()
            .anyMatch(prefix ->
                prefix.startsWith(start)
                    || (isOnUsers && Names.principalOfUser(prefix).startsWith(start)));
  }

  /** Whether a pattern is for the cluster or for all names, so that no team's prefix covers it. */
  public static boolean isClusterWide(ResourcePattern pattern) {
    return isWildcard(pattern) || isOnCluster(pattern);
  }

  static boolean isOnCluster(ResourcePattern pattern) {
    return kindOf(pattern).equals(CLUSTER);
  }

  private static boolean isWildcard(ResourcePattern pattern) {
    return pattern.patternType() == PatternType.LITERAL
        && pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
  }

  /** The key in owns that decides about a resource. */
  static String kindOf(ResourcePattern pattern) {
    return switch (pattern.resourceType()) {
      case TOPIC -> Section.TOPICS.key();
      case USER -> Section.USERS.key();
      case GROUP -> GROUPS;
      case TRANSACTIONAL_ID -> TRANSACTIONS;
      case CLUSTER, DELEGATION_TOKEN, ANY, UNKNOWN -> CLUSTER;
    };
  }

  Ownership plus(Ownership other) {
    Map<String, List<String>> both = new LinkedHashMap<>();
    for (String kind : KINDS) {
      both.put(
          kind,
          Stream.concat(prefixesOf(kind).stream(), other.prefixesOf(kind).stream())
              .distinct()
              .toList());
    }
    return new Ownership(both, hasCluster || other.hasCluster);
  }

  /** Describes the first part of this that another includes, or with false does not include. */
  Optional<String> firstPart(Ownership other, boolean isIncluded) {
    for (String kind : KINDS) {
      for (String prefix : prefixesOf(kind)) {
        if (other.has(kind, prefix) == isIncluded) {
          return Optional.of(
              "the %s that begin with '%s'".formatted(kind, VisibleText.show(prefix)));
        }
      }
    }
    return Optional.of("the cluster").filter(_ -> hasCluster && other.hasCluster == isIncluded);
  }
}
