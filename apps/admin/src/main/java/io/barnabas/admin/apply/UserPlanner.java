package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.security.ProtectedUsers;
import io.barnabas.admin.security.Tokens;
import io.barnabas.admin.security.Users;
import io.barnabas.admin.units.Amounts;
import io.barnabas.security.credentials.UserRole;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** Plans the changes of users' SCRAM credentials, and has their ACLs planned. */
final class UserPlanner {
  private final Draft draft;
  private final Admin admin;
  private final List<User> users;
  private final Set<String> replaced;
  private final Map<String, List<String>> mechanismsByUser = new HashMap<>();
  private @Nullable ProtectedUsers protectedUsers;

  UserPlanner(Draft draft) {
    this.draft = draft;
    admin = draft.admin();
    users = draft.declaration().users();
    replaced = new TreeSet<>(draft.options().replacedPasswords());
  }

  void plan() {
    Value place = draft.declaration().placeOf("users");
    Set<String> unknown = new TreeSet<>(replaced);
    withPassword().forEach(user -> unknown.remove(nameOf(user)));
    for (String name : unknown) {
      draft.refuse(
          place.childOrSelf(name),
          "The file names no password that could replace that of %s.".formatted(name));
    }
    draft.check(
        place,
        () -> {
          Collection<AclBinding> acls = new AclPlanner(draft).plan();
          if (draft.declaration().has(Section.USERS)) {
            Users.list(admin).forEach(user -> mechanismsByUser.put(user.user(), user.mechanisms()));
            planPasswords();
            planDeletions(acls);
            warnOfEmptyUsers();
          }
        });
  }

  private Stream<User> withPassword() {
    return users.stream().filter(user -> user.password().isPresent());
  }

  private static String nameOf(User user) {
    return user.userName().orElseThrow();
  }

  /** A cluster has no record of a user as such, so a name alone creates nothing. */
  private void warnOfEmptyUsers() {
    Set<String> stored = new HashSet<>();
    mechanismsByUser.keySet().forEach(name -> stored.add(Names.ofUser(name)));
    draft.declaration().grants().acls().keySet().forEach(acl -> stored.add(AclPlanner.nameOf(acl)));
    draft.declaration().quotas().stream()
        .filter(quota -> !quota.limits().isEmpty())
        .forEach(quota -> Names.userOf(quota.entity()).ifPresent(stored::add));
    List<String> empty =
        users.stream()
            .filter(it -> !it.isAbsent() && it.password().isEmpty() && !stored.contains(it.name()))
            .map(user -> VisibleText.show(user.name()))
            .toList();
    if (!empty.isEmpty()) {
      draft.warn(
          ("These users have no password, and the file gives them no ACL or quota, so nothing is"
                  + " created for them: %s.")
              .formatted(Amounts.abbreviatedList(empty)));
    }
  }

  private void planPasswords() {
    List<User> comparable =
        withPassword()
            .filter(
                it -> mechanismsByUser.containsKey(nameOf(it)) && !replaced.contains(nameOf(it)))
            .toList();
    Set<String> differing = PasswordComparison.findDiffering(draft, comparable);
    for (User user : withPassword().toList()) {
      String name = nameOf(user);
      String sentence =
          "The password of %s is not the one that the file names."
              .formatted(VisibleText.show(name));
      if (differing.contains(name) && draft.prunes(Drift.Kind.PASSWORD, name, sentence)) {
        replaced.add(name);
      }
      draft.check(user.place().childOrSelf("password"), () -> planPassword(user, name));
    }
  }

  /**
   * Replacing a password locks out the clients that have the old one, so it is done only on
   * request. Each mechanism is set separately, so those that an interrupted application left out
   * are added.
   */
  private void planPassword(User user, String name) {
    List<String> present = mechanismsByUser.getOrDefault(name, List.of());
    boolean replaces = replaced.contains(name) && !present.isEmpty();
    List<ScramMechanism> mechanisms =
        Users.MECHANISMS.stream()
            .filter(it -> replaces || !present.contains(it.mechanismName()))
            .toList();
    if (mechanisms.isEmpty()) {
      return;
    }
    List<String> unvalidated = new ArrayList<>(draft.validateOnCluster(AclOperation.ALTER));
    if (replaces) {
      protectedUsers().passwordRisk(name).ifPresent(risk -> refuse(risk, "create"));
    }
    Optional<String> password =
        unvalidated.isEmpty() ? readPassword(user, unvalidated) : Optional.empty();
    List<String> names = mechanisms.stream().map(ScramMechanism::mechanismName).toList();
    draft.add(
        new Change(
            replaces ? Action.REPLACE_PASSWORD : Action.SET_PASSWORD,
            name,
            List.of("mechanisms: " + String.join(", ", names)),
            password.filter(it -> !it.equals(it.strip())).isPresent()
                ? List.of("The password begins or ends with a blank, which is part of it.")
                : List.of(),
            List.of(),
            unvalidated),
        "",
        () -> Users.setPassword(admin, name, password.orElseThrow(), mechanisms));
  }

  /** Returns empty in a preview without the secret, and adds the reason to the list. */
  private Optional<String> readPassword(User user, List<String> unvalidated) {
    String reason;
    try {
      String password = user.password().orElseThrow().get();
      if (!password.isEmpty()) {
        return Optional.of(password);
      }
      reason = "The password must not be empty.";
    } catch (AdminException e) {
      reason = ErrorMessages.of(e);
    }
    unvalidated.addAll(draft.unvalidated(reason));
    return Optional.empty();
  }

  private void planDeletions(Collection<AclBinding> acls) {
    Map<String, Value> absent = new LinkedHashMap<>();
    users.stream()
        .filter(User::isAbsent)
        .forEach(user -> user.userName().ifPresent(name -> absent.put(name, user.place())));
    Map<String, String> usersByKey =
        mechanismsByUser.keySet().stream().collect(Collectors.toMap(Names::ofUser, name -> name));
    List<String> existing =
        Stream.concat(usersByKey.keySet().stream(), acls.stream().map(AclPlanner::nameOf)).toList();
    Set<String> declared = users.stream().map(User::name).collect(Collectors.toSet());
    for (String key : draft.findUndeclared(Section.USERS, existing, declared, this::nodesUsers)) {
      String name = usersByKey.get(key);
      String sentence = "The user %s is not in the file.".formatted(VisibleText.show(key));
      if (name != null && draft.prunes(Drift.Kind.USER, name, sentence)) {
        absent.put(name, draft.placeOfPruned(key));
      }
    }
    absent.forEach((name, place) -> draft.check(place, () -> planDeletion(name, absent.keySet())));
  }

  /** The users as which nodes authenticate, by their keys in a file. */
  private Set<String> nodesUsers() {
    try {
      return protectedUsers().roles().entrySet().stream()
          .filter(each -> each.getValue().contains(UserRole.NODE))
          .map(each -> Names.ofUser(each.getKey()))
          .collect(Collectors.toSet());
    } catch (AdminException e) {
      draft.cannotTellDrift(ErrorMessages.of(e));
      return Set.of();
    }
  }

  private void planDeletion(String name, Set<String> allDeleted) {
    if (!mechanismsByUser.containsKey(name) && !Tokens.existFor(admin, name)) {
      return;
    }
    List<String> unvalidated = draft.validateOnCluster(AclOperation.ALTER);
    if (!protectedUsers().roles().getOrDefault(name, Set.of()).isEmpty()) {
      protectedUsers()
          .deletionRisk(name, List.copyOf(allDeleted))
          .ifPresent(risk -> refuse(risk, "delete --force"));
    }
    draft.add(
        Change.of(Action.DELETE_USER, name, List.of(), unvalidated),
        "",
        () -> Users.delete(admin, name));
  }

  private static void refuse(String risk, String command) {
    throw new AdminException(
        "%s Only 'barnabas users %s' makes this change.".formatted(risk, command));
  }

  private ProtectedUsers protectedUsers() {
    if (protectedUsers == null) {
      try (NodeClient client = draft.reports().nodeClient(Tokens.OPERATOR_CLIENT_ID)) {
        protectedUsers = ProtectedUsers.read(admin, client);
      }
    }
    return protectedUsers;
  }
}
