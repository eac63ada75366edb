package io.barnabas.admin.security;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.UserNames;
import io.barnabas.admin.VisibleText;
import io.barnabas.reports.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.common.errors.ResourceNotFoundException;

/** Lists, creates and deletes the users that authenticate with SCRAM. */
public final class Users {
  /** The mechanisms for which a new password is stored. */
  public static final List<ScramMechanism> MECHANISMS =
      List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);

  private static final int ITERATIONS = 4096;

  private Users() {}

  public record User(String user, List<String> mechanisms) {}

  /**
   * The result of deleting a user.
   *
   * @param endedTokens the IDs of its delegation tokens that were expired; empty if this client may
   *     not make token requests
   */
  public record Deleted(
      String user,
      @Json.Ignore boolean hadPassword,
      @Json.OmitEmpty Optional<List<String>> endedTokens) {}

  /** All users, by name. */
  public static List<User> list(Admin admin) {
    return Blocking.await(admin.describeUserScramCredentials().all()).values().stream()
        .map(user -> new User(user.name(), mechanisms(user)))
        .sorted(Comparator.comparing(User::user))
        .toList();
  }

  private static List<String> mechanisms(UserScramCredentialsDescription user) {
    return user.credentialInfos().stream()
        .map(credential -> credential.mechanism().mechanismName())
        .sorted()
        .toList();
  }

  /** Creates a user, or replaces its password. */
  public static void setPassword(Admin admin, String user, String password) {
    setPassword(admin, user, password, MECHANISMS);
  }

  /** Sets a user's password for these mechanisms, and leaves its other credentials as they are. */
  public static void setPassword(
      Admin admin, String user, String password, List<ScramMechanism> mechanisms) {
    if (password.isEmpty()) {
      throw new AdminException("The password must not be empty.");
    }
    Optional<String> defect = UserNames.defect(user);
    // A user that another tool has created with such a name can still get a new password.
    if (defect.isPresent() && (user.isEmpty() || credentials(admin, user).isEmpty())) {
      Principals.refuse(defect);
    }
    // One request may change only one credential of a user.
    for (ScramMechanism mechanism : mechanisms) {
      ScramCredentialInfo info = new ScramCredentialInfo(mechanism, ITERATIONS);
      Blocking.await(
          admin
              .alterUserScramCredentials(
                  List.of(new UserScramCredentialUpsertion(user, info, password)))
              .all());
    }
  }

  /**
   * Deletes a user's SCRAM credentials, and then expires its delegation tokens. In that order, no
   * new connection can obtain further tokens.
   */
  public static Deleted delete(Admin admin, String user) {
    List<ScramCredentialInfo> credentials = credentials(admin, user);
    for (ScramCredentialInfo credential : credentials) {
      Blocking.await(
          admin
              .alterUserScramCredentials(
                  List.of(new UserScramCredentialDeletion(user, credential.mechanism())))
              .all());
    }
    Optional<List<String>> ended = Tokens.expireAllOf(admin, user);

    if (credentials.isEmpty() && ended.orElse(List.of()).isEmpty()) {
      throw new AdminException("There is no user " + VisibleText.show(user) + ".");
    }
    return new Deleted(user, !credentials.isEmpty(), ended);
  }

  /**
   * Returns a user's SCRAM credentials. There are none for a user that authenticates in another way
   * or is already deleted, although it may still have tokens.
   */
  private static List<ScramCredentialInfo> credentials(Admin admin, String user) {
    try {
      return Blocking.await(admin.describeUserScramCredentials(List.of(user)).description(user))
          .credentialInfos();
    } catch (ResourceNotFoundException _) {
      return List.of();
    }
  }
}
