package io.barnabas.admin.security;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.reports.clients.ClientKey;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.resource.ResourcePatternFilter;

/**
 * What would be affected by deleting a user or changing its password.
 *
 * @param deletionRisk why deleting the user needs {@code force}
 * @param passwordRisk why a new password needs {@code force}
 * @param clients the first of the connected clients with this principal
 * @param acls the number of ACLs that name the user, which remain after its deletion
 */
public record UserEffect(
    String user,
    boolean exists,
    Optional<String> deletionRisk,
    Optional<String> passwordRisk,
    List<ClientKey> clients,
    int clientCount,
    int acls) {
  private static final int MAX_CLIENTS = 20;

  /**
   * Previews what deleting the user or changing its password would affect, without changing
   * anything.
   *
   * @param clients the cluster's clients, as far as they are known
   */
  public static UserEffect of(
      Admin admin, ProtectedUsers needed, List<ClientView> clients, String user) {
    String principal = "User:" + user;
    List<ClientKey> connected =
        clients.stream()
            .filter(each -> each.connections() > 0 && each.key().principal().equals(principal))
            .map(ClientView::key)
            .toList();
    return new UserEffect(
        user,
        needed.roles().containsKey(user),
        needed.deletionRisk(user),
        needed.passwordRisk(user),
        connected.stream().limit(MAX_CLIENTS).toList(),
        connected.size(),
        countAcls(admin, principal));
  }

  private static int countAcls(Admin admin, String principal) {
    try {
      return Acls.list(admin, ResourcePatternFilter.ANY, Optional.of(principal)).size();
    } catch (UnknownServerException _) {
      // An authorizer plug-in without ACLs responds so.
      return 0;
    }
  }
}
