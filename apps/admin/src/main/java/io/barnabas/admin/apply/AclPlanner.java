package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AclChange;
import io.barnabas.admin.security.AclEffect;
import io.barnabas.admin.security.Acls;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.security.authorizer.Authorizer.Subject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;

/** Plans the changes that give each declared principal exactly its declared ACLs. */
final class AclPlanner {
  private record Difference(User user, List<AclBinding> added, List<AclBinding> removed) {}

  private final Draft draft;
  private final Map<String, Set<AclBinding>> liveByPrincipal;

  AclPlanner(Draft draft, Collection<AclBinding> live) {
    this.draft = draft;
    liveByPrincipal =
        live.stream()
            .collect(Collectors.groupingBy(acl -> acl.entry().principal(), Collectors.toSet()));
  }

  void plan() {
    List<Difference> differences =
        draft.declaration().users().stream()
            .map(this::compare)
            .filter(it -> !it.added().isEmpty() || !it.removed().isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    if (differences.isEmpty()) {
      return;
    }
    draft.requireOnCluster(AclOperation.ALTER);
    Subject caller = caller();
    checkEffect(differences, caller);
    // With allow.everyone.if.no.acl.found, any ACL on the cluster ends the caller's access unless
    // the caller has one too. So the caller's ACLs are added first, and removed last.
    differences.sort(
        Comparator.comparing((Difference it) -> !it.user().principal().equals(caller.principal()))
            .thenComparing(it -> !it.user().name().equals("*")));
    for (Difference each : differences) {
      if (!each.added().isEmpty()) {
        draft.add(
            Change.of(Action.ADD_ACLS, each.user().name(), describe(each.added())),
            () -> Acls.create(draft.admin(), each.added()));
      }
    }
    for (Difference each : differences.reversed()) {
      if (!each.removed().isEmpty()) {
        draft.add(
            Change.of(Action.REMOVE_ACLS, each.user().name(), describe(each.removed())),
            () -> Acls.deleteExactly(draft.admin(), each.removed()));
      }
    }
  }

  private Difference compare(User user) {
    Set<AclBinding> live = liveByPrincipal.getOrDefault(user.principal(), Set.of());
    List<AclBinding> added = new ArrayList<>();
    user.acls()
        .forEach((acl, place) -> {
          if (!live.contains(acl)) {
            added.add(acl);
            if (Acls.hasUselessWildcard(acl.pattern())) {
              draft.refuse(
                  place.childOrSelf("topic"),
                  "No topic's name contains a star. Leave it out, and add prefixed: true.");
            }
          }
        });
    return new Difference(
        user,
        added,
        live.stream()
            .filter(acl -> !user.acls().containsKey(acl))
            .sorted(Comparator.comparing(AclBinding::toString))
            .toList());
  }

  private void checkEffect(List<Difference> differences, Subject caller) {
    AclEffect effect =
        new AclChange(
                differences.stream().flatMap(it -> it.added().stream()).toList(),
                differences.stream().flatMap(it -> it.removed().stream()).toList())
            .effect(draft.admin(), caller, List.of());
    if (effect.locksOutCaller()) {
      draft.refuse(
          draft
              .declaration()
              .place()
              .childOrSelf("users")
              .childOrSelf(Names.ofPrincipal(caller.principal())),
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
                  loss.principal(),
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

  private static List<String> describe(List<AclBinding> acls) {
    return acls.stream()
        .map(acl ->
            "%s %s on %s%s"
                .formatted(
                    Acl.text(acl.entry().permissionType()),
                    Acl.text(acl.entry().operation()),
                    Acl.text(acl.pattern()),
                    describeHost(acl.entry().host())))
        .toList();
  }

  private static String describeHost(String host) {
    return host.equals("*") ? "" : " from " + host;
  }
}
