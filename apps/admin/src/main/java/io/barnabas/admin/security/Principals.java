package io.barnabas.admin.security;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.UserNames;
import io.barnabas.admin.VisibleText;
import java.util.Optional;

/**
 * Checks the user names and principals that people type for something new. Listing and deleting
 * take any text, through {@link Acl#principalOf}, so that a wrong name can still be removed.
 */
public final class Principals {
  static final String USER = "User:";

  private Principals() {}

  /**
   * Converts a user's name or a whole principal to a principal: alice and User:alice both give
   * User:alice. A text with a colon must begin with a capitalized type, because the names of
   * Kubernetes service accounts, SPIFFE IDs and ARNs have colons too.
   *
   * @throws InvalidArgumentException if the text is ambiguous, or has invisible characters
   */
  public static String parse(String typed) {
    String principal = Acl.principalOf(typed);
    refuse(defect(principal));
    return principal;
  }

  /**
   * Checks the name of a user for a password or a quota, where a text is never a whole principal.
   *
   * @throws InvalidArgumentException if the name begins with User:, or has invisible characters
   */
  public static String parseUserName(String typed) {
    refuse(UserNames.defect(typed));
    return typed;
  }

  /** Says why {@link #parse} refuses a principal; empty if it accepts it. */
  public static Optional<String> defect(String principal) {
    int nameStart = principal.indexOf(':') + 1;
    String type = principal.substring(0, nameStart);
    String name = principal.substring(nameStart);
    boolean isMisspelledUser = !type.equals(USER) && type.equalsIgnoreCase(USER);
    if (type.matches("[A-Z][A-Za-z0-9_-]*:") && !isMisspelledUser) {
      return UserNames.defectInPrincipal(name);
    }
    return VisibleText.defect("principal", principal)
        .or(() ->
            Optional.of(
                ("'%s' is ambiguous, because the text before a colon is a principal's type."
                        + " For a user, write User:%s.")
                    .formatted(principal, isMisspelledUser ? name : principal)));
  }

  static void refuse(Optional<String> defect) {
    if (defect.isPresent()) {
      throw new InvalidArgumentException(defect.get());
    }
  }
}
