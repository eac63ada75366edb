package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.Step.Planned;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.Ownership;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AclChange;
import io.barnabas.admin.security.AclDefects;
import io.barnabas.admin.security.AclEffect;
import io.barnabas.admin.security.AclRules;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;

/** Plans the changes of ACLs, and finds those that are drift. */
final class AclPlanner {
  private final Draft draft;
  private final Declaration declaration;
  private final Map<AclBinding, Value> declared;

  AclPlanner(Draft draft) {
    this.draft = draft;
    declaration = draft.declaration();
    declared = declaration.grants().acls();
  }

  /** Returns the ACLs that the cluster has now, or none if they are not compared. */
  Collection<AclBinding> plan() {
    boolean isNeeded = declaration.has(Section.USERS) || !declaration.grants().isEmpty();
    if (isNeeded) {
      draft.requireOnCluster(AclOperation.DESCRIBE);
    } else if (!declaration.owns().hasAnyResource()) {
      return List.of();
    } else if (!draft.mayOnCluster(AclOperation.DESCRIBE)) {
      draft.warn(
          "ACLs are not compared. For that, you need the operation describe on the cluster.");
      return List.of();
    }
    Set<AclBinding> live = new HashSet<>(Acls.allIfListed(draft.admin(), this::planWithoutAcls));
    refuseDefects();
    List<AclBinding> added = declared.keySet().stream().filter(it -> !live.contains(it)).toList();
    List<AclBinding> removed = findRemoved(live);
    if (!added.isEmpty() || !removed.isEmpty()) {
      planChanges(added, removed);
    }
    return List.copyOf(live);
  }

  private void planWithoutAcls(String cause) {
    if (!declared.isEmpty()) {
      throw new AdminException("Take the ACLs out of the file. " + cause);
    }
    draft.warn("ACLs are not compared. " + cause);
  }

  /** An ACL that matches no client is refused even if it exists, because it only seems to work. */
  private void refuseDefects() {
    AclRules rules = rulesFor(draft.admin(), declared.keySet());
    Set<Value> refused = new HashSet<>();
    declared.forEach((acl, place) ->
        defectOf(acl, rules)
            .filter(_ -> refused.add(place))
            .ifPresent(reason -> draft.refuse(place, reason)));
  }

  /**
   * Returns the rules for {@link #defectOf}. They come from one broker, which may be unreachable,
   * so they are read only if they can make a difference.
   */
  static AclRules rulesFor(Admin admin, Collection<AclBinding> acls) {
    return acls.stream().anyMatch(acl -> defectOf(acl, AclRules.STRICT).isPresent())
        ? AclRules.readIfAllowed(admin).orElse(AclRules.STRICT)
        : AclRules.STRICT;
  }

  /** Says why a file cannot have an ACL; empty if it can. */
  static Optional<String> defectOf(AclBinding acl, AclRules rules) {
    return Acls.hasUselessWildcard(acl.pattern())
        ? Optional.of("No topic's name contains a star. Leave it out, and add prefixed: true.")
        : AclDefects.of(acl, rules);
  }

  private List<AclBinding> findRemoved(Set<AclBinding> live) {
    List<AclBinding> ours = new ArrayList<>();
    List<AclBinding> foreign = new ArrayList<>();
    for (AclBinding acl : live) {
      if (!declared.containsKey(acl)) {
        boolean isOurs =
            declaration.grants().hasListFor(acl) || declaration.owns().covers(acl.pattern());
        (isOurs ? ours : foreign).add(acl);
      }
    }
    warnOfForeign(foreign);
    ours.sort(Comparator.comparing(AclPlanner::nameOf).thenComparing(AclPlanner::describe));
    List<AclBinding> removed = new ArrayList<>();
    for (AclBinding acl : ours) {
      if (declaration.grants().hasListFor(acl) || prunes(acl)) {
        removed.add(acl);
      }
    }
    return removed;
  }

  /**
   * Nodes that are no super users depend on an ACL with cluster-action. A client cannot tell their
   * principals, so only a file that names the principal removes such an ACL.
   */
  private boolean prunes(AclBinding acl) {
    String name = nameOf(acl);
    String sentence =
        "An ACL of %s is not in the file: %s.".formatted(VisibleText.show(name), describe(acl));
    boolean prunes = draft.prunes(Drift.Kind.ACL, name, sentence);
    if (prunes && allowsClusterAction(acl)) {
      draft.refuse(
          draft.placeOfPruned(name),
          ("Nodes may depend on the ACL '%s', so --prune does not remove it. Add this user to the"
                  + " file, with the acls that it should keep.")
              .formatted(describe(acl)));
    }
    return prunes;
  }

  private static boolean allowsClusterAction(AclBinding acl) {
    return acl.pattern().resourceType() == ResourceType.CLUSTER
        && acl.entry().permissionType() == AclPermissionType.ALLOW
        && Set.of(AclOperation.CLUSTER_ACTION, AclOperation.ALL).contains(acl.entry().operation());
  }

  /**
   * Names the owned users that keep access which their owner would not expect: any access of a user
   * that should not exist, and access to the whole cluster.
   */
  private void warnOfForeign(List<AclBinding> foreign) {
    Set<String> present =
        declaration.users().stream()
            .filter(user -> !user.isAbsent())
            .map(User::name)
            .collect(Collectors.toSet());
    List<String> names =
        foreign.stream()
            .filter(acl -> !present.contains(nameOf(acl)) || Ownership.isClusterWide(acl.pattern()))
            .map(AclPlanner::nameOf)
            .filter(name -> declaration.owns().has(Section.USERS, name))
            .distinct()
            .sorted()
            .map(VisibleText::show)
            .toList();
    if (!names.isEmpty()) {
      draft.warn(
          "These users keep ACLs on resources that the file does not own: %s."
              .formatted(Amounts.abbreviatedList(names)));
    }
  }

  private void planChanges(List<AclBinding> added, List<AclBinding> removed) {
    List<String> unvalidated = draft.validateOnCluster(AclOperation.ALTER);
    Subject caller = caller();
    checkEffect(new AclChange(added, removed), caller, unvalidated.isEmpty());
    // With allow.everyone.if.no.acl.found, any ACL on the cluster ends the caller's access unless
    // the caller has one too. So the caller's ACLs are added first, and removed last.
    String own = Names.ofPrincipal(caller.principal());
    Comparator<String> callerFirst =
        Comparator.comparing((String name) -> !name.equals(own))
            .thenComparing(name -> !name.equals("*"));
    addSteps(
        Action.ADD_ACLS, added, callerFirst, unvalidated, acls -> Acls.create(draft.admin(), acls));
    addSteps(
        Action.REMOVE_ACLS,
        removed,
        callerFirst.reversed(),
        unvalidated,
        acls -> Acls.deleteExactly(draft.admin(), acls));
  }

  /** Makes one change for each principal, or several if its ACLs exceed one request. */
  private void addSteps(
      Action action,
      List<AclBinding> acls,
      Comparator<String> order,
      List<String> unvalidated,
      Consumer<List<AclBinding>> request) {
    Map<String, List<AclBinding>> byName =
        acls.stream()
            .collect(
                Collectors.groupingBy(AclPlanner::nameOf, LinkedHashMap::new, Collectors.toList()));
    List<Planned<List<AclBinding>>> planned = new ArrayList<>();
    for (var each : byName.entrySet().stream().sorted(Map.Entry.comparingByKey(order)).toList()) {
      for (List<AclBinding> part : Batches.split(each.getValue(), _ -> 1)) {
        List<String> details = part.stream().map(AclPlanner::describe).toList();
        planned.add(Planned.of(Change.of(action, each.getKey(), details, unvalidated), "", part));
      }
    }
    draft.addAll(
        planned,
        List::size,
        batch -> {
          request.accept(batch.stream().flatMap(List::stream).toList());
          return _ -> {};
        });
  }

  private void checkEffect(AclChange change, Subject caller, boolean managesAcls) {
    AclEffect effect = change.effect(draft.admin(), caller, List.of());
    if (effect.locksOutCaller() && managesAcls) {
      draft.refuse(
          declaration.users().stream()
              .filter(user -> user.principal().equals(caller.principal()))
              .map(User::place)
              .findFirst()
              .orElse(declaration.placeOf("users")),
          ("With these ACLs, %s could no longer manage ACLs. Allow it alter on the cluster, or"
                  + " apply the file as another user.")
              .formatted(caller.principal()));
    }
    if (!effect.isEnforced()) {
      draft.warn("The cluster stores ACLs, but enforces them only with authorizer.class.name.");
      return;
    }
    for (AclEffect.Loss loss : effect.losses()) {
      draft.warn(
          "%s%s loses %s on %s."
              .formatted(
                  VisibleText.show(loss.principal()),
                  describeHost(loss.host()),
                  String.join(", ", loss.operations()),
                  loss.resource()));
    }
    if (effect.isTruncated()) {
      draft.warn("More permissions are lost than are listed.");
    }
  }

  /** Asks a broker as which principal, and from which address, it sees this client. */
  private Subject caller() {
    Reports reports = draft.reports();
    return reports
        .askAny(ClientsQuery.all().ofClients(List.of(reports.clientId())))
        .first()
        .stream()
        .flatMap(report -> report.clients().stream())
        .filter(client -> client.connections() > 0)
        .map(client -> new Subject(client.key().principal(), client.key().host()))
        .findFirst()
        .orElseThrow(() ->
            new AdminException(
                "No broker reports your principal, so it is unknown whether these ACLs would lock"
                    + " you out. See 'barnabas cluster status'."));
  }

  static String nameOf(AclBinding acl) {
    return Names.ofPrincipal(acl.entry().principal());
  }

  static String describe(AclBinding acl) {
    return "%s %s on %s%s"
        .formatted(
            Acl.text(acl.entry().permissionType()),
            Acl.text(acl.entry().operation()),
            Acl.text(acl.pattern()),
            describeHost(acl.entry().host()));
  }

  private static String describeHost(String host) {
    return host.equals("*") ? "" : " from " + VisibleText.show(host);
  }
}
