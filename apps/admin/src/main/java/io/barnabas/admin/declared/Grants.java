package io.barnabas.admin.declared;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * The declared ACLs, and the lists in the files that are complete: the ACLs of a user, and the
 * readers or writers of a topic. Only the parser changes it.
 */
public final class Grants {
  private record Role(ResourcePattern topic, AclOperation operation) {}

  private final Map<AclBinding, Value> acls = new LinkedHashMap<>();
  private final Map<String, List<Predicate<ResourcePattern>>> scopesByPrincipal = new HashMap<>();
  private final Set<Role> roles = new HashSet<>();

  Grants() {}

  /** The ACLs with their places, in the order of the files. */
  public Map<AclBinding, Value> acls() {
    return Collections.unmodifiableMap(acls);
  }

  /** Whether the files say nothing about ACLs. */
  public boolean isEmpty() {
    return scopesByPrincipal.isEmpty() && roles.isEmpty();
  }

  /** Whether one of the complete lists would have this ACL, if it were to stay. */
  public boolean hasListFor(AclBinding acl) {
    AccessControlEntry entry = acl.entry();
    return (entry.permissionType() == AclPermissionType.ALLOW
            && roles.contains(new Role(acl.pattern(), entry.operation())))
        || scopesByPrincipal.getOrDefault(entry.principal(), List.of()).stream()
            .anyMatch(scope -> scope.test(acl.pattern()));
  }

  void add(AclBinding acl, Value place) {
    acls.putIfAbsent(acl, place);
  }

  /** Records that a file lists all ACLs of a principal on the resources in the scope. */
  void addList(String principal, Predicate<ResourcePattern> scope) {
    scopesByPrincipal.computeIfAbsent(principal, _ -> new ArrayList<>()).add(scope);
  }

  /** Records that a file lists all principals that are allowed an operation on a topic by name. */
  void addList(ResourcePattern topic, AclOperation operation) {
    roles.add(new Role(topic, operation));
  }

  /** Adds another file's grants. Its users' lists are complete only for the permitted resources. */
  void addAll(Grants other, Predicate<ResourcePattern> isPermitted) {
    other.acls.forEach(this::add);
    other.scopesByPrincipal.forEach(
        (principal, scopes) -> scopes.forEach(scope -> addList(principal, scope.and(isPermitted))));
    roles.addAll(other.roles);
  }
}
