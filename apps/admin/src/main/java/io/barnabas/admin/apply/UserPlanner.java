package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.User;
import io.barnabas.admin.declared.Names;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.security.ProtectedUsers;
import io.barnabas.admin.security.Tokens;
import io.barnabas.admin.security.Users;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  UserPlanner(Draft draft, Set<String> replacedPasswords) {
    this.draft = draft;
    admin = draft.admin();
    users = draft.declaration().users();
    replaced = replacedPasswords;
  }

  void plan() {
    Set<String> unknown = new TreeSet<>(replaced);
    users.stream()
        .filter(user -> user.password().isPresent())
        .forEach(user -> user.userName().ifPresent(unknown::remove));
    for (String name : unknown) {
      draft.refuse(
          draft.declaration().place().childOrSelf("users").childOrSelf(name),
          "The file names no password that could replace that of %s.".formatted(name));
    }
    if (draft.declaration().owned().containsKey(Section.USERS)) {
      draft.check(draft.declaration().place().childOrSelf("users"), this::planAll);
    }
  }

  private void planAll() {
    draft.requireOnCluster(AclOperation.DESCRIBE);
    Users.list(admin).forEach(user -> mechanismsByUser.put(user.user(), user.mechanisms()));
    Collection<AclBinding> acls = Acls.allIfListed(admin, this::planWithoutAcls);
    for (User user : users) {
      user.userName()
          .ifPresent(
              name -> draft.check(user.place().childOrSelf("password"), () -> plan(user, name)));
    }
    new AclPlanner(draft, acls).plan();
    draft.reportUndeclared(
        Section.USERS,
        Stream.concat(
                mechanismsByUser.keySet().stream().map(Names::principalOfUser),
                acls.stream().map(acl -> acl.entry().principal()))
            .map(Names::ofPrincipal)
            .toList(),
        users.stream().map(User::name).collect(Collectors.toSet()));
  }

  private void planWithoutAcls(String cause) {
    if (users.stream().anyMatch(user -> !user.acls().isEmpty())) {
      throw new AdminException("Take the ACLs out of the file. " + cause);
    }
    draft.warn("ACLs are not compared. " + cause);
  }

  private void plan(User user, String name) {
    if (user.isAbsent()) {
      planDeletion(name);
    } else if (user.password().isPresent()) {
      planPassword(user, name);
    }
  }

  /**
   * A stored password cannot be read, so it is replaced only on request. Each mechanism is set
   * separately, so those that an interrupted application has left out are added.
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
    draft.requireOnCluster(AclOperation.ALTER);
    if (replaces) {
      protectedUsers().passwordRisk(name).ifPresent(risk -> refuse(risk, "create"));
    }
    String password = user.password().orElseThrow().get();
    if (password.isEmpty()) {
      throw new AdminException("The password must not be empty.");
    }
    List<String> names = mechanisms.stream().map(ScramMechanism::mechanismName).toList();
    draft.add(
        new Change(
            replaces ? Action.REPLACE_PASSWORD : Action.SET_PASSWORD,
            name,
            List.of("mechanisms: " + String.join(", ", names)),
            password.equals(password.strip())
                ? List.of()
                : List.of("The password begins or ends with a blank, which is part of it."),
            List.of()),
        () -> Users.setPassword(admin, name, password, mechanisms));
  }

  private void planDeletion(String name) {
    if (!mechanismsByUser.containsKey(name) && !Tokens.existFor(admin, name)) {
      return;
    }
    draft.requireOnCluster(AclOperation.ALTER);
    List<String> absent =
        users.stream().filter(User::isAbsent).flatMap(it -> it.userName().stream()).toList();
    protectedUsers().deletionRisk(name, absent).ifPresent(risk -> refuse(risk, "delete --force"));
    draft.add(Change.of(Action.DELETE_USER, name, List.of()), () -> Users.delete(admin, name));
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
