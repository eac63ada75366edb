package io.barnabas.admin.security;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.security.credentials.UserRole;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;

/**
 * Finds the SCRAM users without which nodes or administrators are locked out.
 *
 * @param roles by user
 */
public record ProtectedUsers(Map<String, Set<UserRole>> roles) {
  private static final int LIMIT_MS = 5_000;

  /**
   * Reads the users' roles from all brokers, because each has its own configuration file. Brokers
   * that this machine cannot reach are skipped.
   *
   * @param client has {@link Tokens#OPERATOR_CLIENT_ID}, without which brokers report no roles
   */
  public static ProtectedUsers read(Admin admin, NodeClient client) {
    Collection<Node> brokers = Blocking.await(admin.describeCluster().nodes());
    DescribeUserScramCredentialsRequestData all =
        new DescribeUserScramCredentialsRequestData().setUsers(null);
    Collection<AbstractResponse> responses =
        client
            .askAll(
                client.connect(brokers, LIMIT_MS),
                () -> new DescribeUserScramCredentialsRequest.Builder(all),
                LIMIT_MS)
            .values();
    if (responses.isEmpty()) {
      throw new AdminException(
          "No broker says which users it needs. See 'barnabas cluster status'.");
    }
    Map<String, Set<UserRole>> roles = new HashMap<>();
    for (AbstractResponse response : responses) {
      var users = ((DescribeUserScramCredentialsResponse) response).data();
      Errors.forCode(users.errorCode()).maybeThrow();
      for (var user : users.results()) {
        roles
            .computeIfAbsent(user.user(), _ -> EnumSet.noneOf(UserRole.class))
            .addAll(UserRole.in(user));
      }
    }
    return new ProtectedUsers(roles);
  }

  /**
   * Checks that deleting these users would not lock out nodes, administrators or the caller.
   *
   * @throws AdminException with a line for each user that is needed
   */
  public void checkDeletion(List<String> users) {
    boolean leavesSuperUser = leavesSuperUser(users);
    String reasons =
        users.stream()
            .flatMap(user -> reasonNotToDelete(user, leavesSuperUser).stream())
            .collect(Collectors.joining("\n"));
    if (!reasons.isEmpty()) {
      throw new AdminException(reasons + "\nNo user was deleted. To delete anyway, add --force.");
    }
  }

  /** Why one user must not be deleted; empty if it may. */
  public Optional<String> deletionRisk(String user) {
    return deletionRisk(user, List.of(user));
  }

  /** Why a user must not be deleted as one of these; empty if it may. */
  public Optional<String> deletionRisk(String user, List<String> allDeleted) {
    return reasonNotToDelete(user, leavesSuperUser(allDeleted));
  }

  /**
   * Returns a warning if changing only this user's password would break the connections between
   * nodes, and otherwise empty.
   */
  public Optional<String> passwordRisk(String user) {
    return hasRole(user, UserRole.NODE)
        ? Optional.of(
            ("Nodes authenticate as %s, and cannot connect to each other until their"
                    + " settings have the new password.")
                .formatted(user))
        : Optional.empty();
  }

  private boolean leavesSuperUser(List<String> deleted) {
    return roles.keySet().stream()
        .anyMatch(other -> !deleted.contains(other) && hasRole(other, UserRole.SUPER_USER));
  }

  private Optional<String> reasonNotToDelete(String user, boolean leavesSuperUser) {
    if (hasRole(user, UserRole.NODE)) {
      return Optional.of(
          "Nodes authenticate as %s, and cannot connect to each other without it.".formatted(user));
    }
    if (hasRole(user, UserRole.SUPER_USER) && !leavesSuperUser) {
      return Optional.of("Without %s, no super user has a SCRAM password.".formatted(user));
    }
    return hasRole(user, UserRole.CALLER)
        ? Optional.of("You are authenticated as %s.".formatted(user))
        : Optional.empty();
  }

  private boolean hasRole(String user, UserRole role) {
    return roles.getOrDefault(user, Set.of()).contains(role);
  }
}
