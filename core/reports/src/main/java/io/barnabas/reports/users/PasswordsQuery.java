package io.barnabas.reports.users;

import io.barnabas.reports.Query;
import java.util.List;
import java.util.Map;

/**
 * Compares passwords with the stored SCRAM credentials. A client first asks for the salts, and then
 * sends a digest of each key that it has derived. Needs Alter on the cluster, which also allows
 * replacing these passwords.
 *
 * @param digests at most one guess for each of the users
 */
public record PasswordsQuery(String mechanism, List<String> users, Map<String, String> digests)
    implements Query<PasswordsQuery.Report> {

  /** The credentials by user. A user without one for the mechanism is left out. */
  public record Report(Map<String, Credential> credentials) {}

  /**
   * The parameters that any SCRAM login of a user receives, and the result of the comparison.
   *
   * @param salt in base 64
   */
  public record Credential(String salt, int iterations, boolean isMatch) {}
}
