package io.barnabas.console.api;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.changes.AccessEffects;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.security.ProtectedUsers;
import io.barnabas.admin.security.UserEffect;
import io.barnabas.admin.security.Users;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;

/** The API endpoints that list, create and delete SCRAM users. */
final class UserEndpoints {
  private UserEndpoints() {}

  record UserSearch(Optional<String> search) {}

  record UserList(List<Users.User> users, int total) {}

  record UserName(String user) {}

  record ShownUserEffect(@Json.Inline UserEffect preview, String state) {}

  record NewPassword(String user, String password, boolean force, Optional<String> state) {
    @Override
    public String toString() {
      return "a new password for " + user;
    }
  }

  record UserDeletion(String user, boolean force, Optional<String> state) {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/users",
            "The SCRAM users whose names contain a text.",
            UserSearch.class,
            UserList.class,
            UserEndpoints::list),
        Endpoint.state(
            "/users/effect",
            "What deleting a user or replacing its password would affect.",
            UserName.class,
            ShownUserEffect.class,
            (caller, input) -> {
              UserEffect preview = preview(caller, input.user());
              return new ShownUserEffect(preview, AccessEffects.of(preview).state());
            }),
        Endpoint.put(
            "/users",
            "Creates a user, or replaces its password. That of the nodes' own user needs force.",
            NewPassword.class,
            UserName.class,
            UserEndpoints::setPassword),
        Endpoint.delete(
            "/users",
            "Deletes a user and expires its delegation tokens. The nodes' own user, the last super"
                + " user and the caller need force.",
            UserDeletion.class,
            Users.Deleted.class,
            UserEndpoints::delete));
  }

  private static UserList list(Caller caller, UserSearch input) {
    List<Users.User> users =
        Users.list(caller.admin()).stream()
            .filter(each -> ListFilter.matches(input.search(), each.user()))
            .toList();
    return new UserList(Json.prefixThatFits(users, Query.MAX_REPORT_BYTES), users.size());
  }

  private static UserEffect preview(Caller caller, String user) {
    return UserEffect.of(
        caller.admin(), readProtectedUsers(caller), ClientEndpoints.busiestClients(caller), user);
  }

  private static void requireAsShown(Caller caller, String user, Optional<String> state) {
    state.ifPresent(shown -> AccessEffects.of(preview(caller, user)).requireCoveredBy(shown));
  }

  private static UserName setPassword(Caller caller, NewPassword input) {
    requireAsShown(caller, input.user(), input.state());
    if (!input.force()) {
      refuseIfRisky(readProtectedUsers(caller).passwordRisk(input.user()));
    }
    Users.setPassword(caller.admin(), input.user(), input.password());
    return new UserName(input.user());
  }

  private static Users.Deleted delete(Caller caller, UserDeletion input) {
    requireAsShown(caller, input.user(), input.state());
    if (!input.force()) {
      refuseIfRisky(readProtectedUsers(caller).deletionRisk(input.user()));
    }
    return Users.delete(caller.admin(), input.user());
  }

  private static void refuseIfRisky(Optional<String> risk) {
    if (risk.isPresent()) {
      throw new AdminException(risk.get() + " Nothing was changed. To go on anyway, set force.");
    }
  }

  private static ProtectedUsers readProtectedUsers(Caller caller) {
    try (NodeClient client = new NodeClient(caller.clientProperties(), true)) {
      return ProtectedUsers.read(caller.admin(), client);
    }
  }
}
