package io.barnabas.admin.security;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.clients.ClientView;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;

/** Creates some ACLs and deletes exactly some others. Replacing an ACL does both. */
public record AclChange(List<AclBinding> created, List<AclBinding> deleted) {
  /**
   * The maximum number of ACLs in one change, because each is compared with all ACLs of the
   * cluster.
   */
  private static final int MAX_ACLS = 100;

  public static AclChange of(List<Acl> create, List<Acl> delete) {
    int count = create.size() + delete.size();
    if (count == 0 || count > MAX_ACLS) {
      throw new InvalidArgumentException(
          "Name between 1 and %s ACLs to create or delete.".formatted(MAX_ACLS));
    }
    List<AclBinding> created = create.stream().map(Acl::binding).distinct().toList();
    created.forEach(each -> Acls.refuseWildcard(each.pattern()));
    return new AclChange(
        created,
        delete.stream().map(Acl::binding).filter(each -> !created.contains(each)).toList());
  }

  /**
   * Finds what the change would take away, and changes nothing.
   *
   * @param caller the principal and the address from which the change is made
   * @param clients the cluster's clients, as far as they are known
   */
  public AclEffect effect(Admin admin, Subject caller, List<ClientView> clients) {
    AclDefects.refuse(admin, created);
    Set<AclBinding> before =
        new LinkedHashSet<>(Blocking.await(admin.describeAcls(AclBindingFilter.ANY).values()));
    return effect(before, AclRules.readIfAllowed(admin), caller, clients);
  }

  AclEffect effect(
      Set<AclBinding> before, Optional<AclRules> rules, Subject caller, List<ClientView> clients) {
    Set<AclBinding> after = new LinkedHashSet<>(before);
    deleted.forEach(after::remove);
    after.addAll(created);
    return new AclComparison(rules, before, after).effect(caller, clients);
  }

  /**
   * Applies the change, and returns its effect. ACLs are created before others are deleted, so that
   * replacing one never interrupts access.
   *
   * @param force whether the caller may lose permission to manage ACLs
   */
  public AclEffect apply(Admin admin, Subject caller, boolean force) {
    AclEffect effect = effect(admin, caller, List.of());
    if (effect.locksOutCaller() && !force) {
      throw new AdminException(
          "After this change %s could no longer manage ACLs. Nothing was changed. To change them"
                  .formatted(caller.principal())
              + " anyway, set force.");
    }
    if (!created.isEmpty()) {
      Acls.create(admin, created);
    }
    if (!deleted.isEmpty()) {
      Acls.deleteExactly(admin, deleted);
    }
    return effect;
  }
}
