package io.barnabas.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * An index of the ACLs by resource pattern and principal, so that an authorization reads only a few
 * of them. Immutable; a changed copy shares the unchanged parts.
 *
 * @param rules the ACLs of each principal for each pattern
 * @param patterns the number of ACLs for each pattern
 * @param prefixLengths for each resource type, the number of prefixed ACLs by the prefix's length
 */
public record AclIndex(
    PMap<Key, PMap<Uuid, AclBinding>> rules,
    PMap<ResourcePattern, Integer> patterns,
    PMap<ResourceType, PMap<Integer, Integer>> prefixLengths) {
  static final AclIndex EMPTY =
      new AclIndex(HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());

  private static final PMap<Uuid, AclBinding> NONE = HashTreePMap.empty();

  /** The resource pattern and principal under which ACLs are looked up. */
  private record Key(ResourcePattern pattern, String principal) {}

  AclIndex plus(Uuid id, AclBinding rule) {
    Key key = new Key(rule.pattern(), rule.entry().principal());
    PMap<Uuid, AclBinding> before = rules.get(key);
    PMap<Uuid, AclBinding> after = (before == null ? NONE : before).plus(id, rule);
    return new AclIndex(
        rules.plus(key, after),
        withCountAdjusted(patterns, rule.pattern(), 1),
        adjustedPrefixLengths(rule, 1));
  }

  AclIndex minus(Uuid id, AclBinding rule) {
    Key key = new Key(rule.pattern(), rule.entry().principal());
    PMap<Uuid, AclBinding> before = rules.get(key);
    PMap<Uuid, AclBinding> after = (before == null ? NONE : before).minus(id);
    return new AclIndex(
        after.isEmpty() ? rules.minus(key) : rules.plus(key, after),
        withCountAdjusted(patterns, rule.pattern(), -1),
        adjustedPrefixLengths(rule, -1));
  }

  private static <K> PMap<K, Integer> withCountAdjusted(PMap<K, Integer> counts, K key, int by) {
    Integer before = counts.get(key);
    int after = (before == null ? 0 : before) + by;
    return after == 0 ? counts.minus(key) : counts.plus(key, after);
  }

  private PMap<ResourceType, PMap<Integer, Integer>> adjustedPrefixLengths(
      AclBinding rule, int by) {
    ResourcePattern pattern = rule.pattern();
    if (pattern.patternType() != PatternType.PREFIXED) {
      return prefixLengths;
    }
    PMap<Integer, Integer> before = prefixLengths.get(pattern.resourceType());
    PMap<Integer, Integer> none = HashTreePMap.empty();
    PMap<Integer, Integer> after =
        withCountAdjusted(before == null ? none : before, pattern.name().length(), by);
    return after.isEmpty()
        ? prefixLengths.minus(pattern.resourceType())
        : prefixLengths.plus(pattern.resourceType(), after);
  }

  /**
   * Returns the literal, wildcard and prefixed patterns that match a resource and have an ACL for
   * any principal.
   */
  public List<ResourcePattern> patternsOf(ResourceType type, String name) {
    List<ResourcePattern> found = new ArrayList<>(2);
    Consumer<ResourcePattern> add =
        pattern -> {
          if (patterns.containsKey(pattern)) {
            found.add(pattern);
          }
        };
    add.accept(new ResourcePattern(type, name, PatternType.LITERAL));
    if (!name.equals(ResourcePattern.WILDCARD_RESOURCE)) {
      add.accept(new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL));
    }
    PMap<Integer, Integer> lengths = prefixLengths.get(type);
    if (lengths != null) {
      for (int length : lengths.keySet()) {
        if (length <= name.length()) {
          add.accept(new ResourcePattern(type, name.substring(0, length), PatternType.PREFIXED));
        }
      }
    }
    return found;
  }

  /**
   * Returns the ACLs with exactly this pattern and principal. A wildcard principal is not expanded.
   */
  public Collection<AclBinding> rules(ResourcePattern pattern, String principal) {
    return rulesById(pattern, principal).values();
  }

  PMap<Uuid, AclBinding> rulesById(ResourcePattern pattern, String principal) {
    return rules.getOrDefault(new Key(pattern, principal), NONE);
  }
}
