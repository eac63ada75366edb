package io.barnabas.cli.client;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.text.Output;
import io.barnabas.metadata.security.ExpireDelegationToken;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas users delete}. */
@Command(
    name = "delete",
    description = {
      "Delete users, and end the delegation tokens that they own or have asked for.",
      "Only a super user or a user with describe-tokens on the owner finds these tokens.",
      "Open connections with a password stay until they must log in again."
    })
final class UsersDelete extends ClusterCommand {
  @Parameters(paramLabel = "USER", arity = "1..*", description = "The users' names.")
  private List<String> users = List.of();

  @Option(
      names = "--force",
      description = "Also delete the nodes' own user, the last super user, or your own user.")
  private boolean force;

  @Override
  void run(Cluster cluster, Output out) {
    try (Admin admin = cluster.admin(ExpireDelegationToken.OPERATOR_CLIENT_ID)) {
      if (!force) {
        try (NodeClient client = cluster.nodeClient(ExpireDelegationToken.OPERATOR_CLIENT_ID)) {
          NeededUsers.read(client, Cluster.await(admin.describeCluster().nodes()))
              .checkDeletion(users);
        }
      }
      PerName.run(users, user -> delete(admin, user, out));
    }
  }

  /** Deletes the passwords first, so that no new login can ask for further tokens. */
  private static void delete(Admin admin, String user, Output out) {
    List<ScramCredentialInfo> credentials = credentials(admin, user);
    for (ScramCredentialInfo credential : credentials) {
      Cluster.await(
          admin
              .alterUserScramCredentials(
                  List.of(new UserScramCredentialDeletion(user, credential.mechanism())))
              .all());
    }
    Optional<List<String>> ended = UserTokens.end(admin, user);
    List<String> ids = ended.orElse(List.of());
    if (credentials.isEmpty() && ids.isEmpty()) {
      throw new AdminException("There is no user " + user + ".");
    }
    if (out.isJson()) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("user", user);
      ended.ifPresent(all -> json.put("endedTokens", all));
      out.json(json);
      return;
    }
    out.line(credentials.isEmpty() ? user + " has no password of SCRAM." : "Deleted " + user + ".");
    ids.forEach(id -> out.line("Ended the delegation token " + id + "."));
    if (ended.isEmpty()) {
      out.line(
          "If this user has delegation tokens, they go on. To end them, run this command"
              + " again with a password or a certificate.");
    }
  }

  /** None for a user that logs in otherwise, or that is deleted already. It may have tokens. */
  private static List<ScramCredentialInfo> credentials(Admin admin, String user) {
    try {
      return Cluster.await(admin.describeUserScramCredentials(List.of(user)).description(user))
          .credentialInfos();
    } catch (ResourceNotFoundException _) {
      return List.of();
    }
  }
}
