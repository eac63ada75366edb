package io.barnabas.admin;

import java.util.Optional;

/** The rule for the name of a user in a password, a quota or a token, where it is no principal. */
public final class UserNames {
  private static final String PRINCIPAL_PREFIX = "User:";

  private UserNames() {}

  /** Says in a sentence why a name is refused for something new; empty if it is accepted. */
  public static Optional<String> defect(String name) {
    if (name.startsWith(PRINCIPAL_PREFIX)) {
      return Optional.of(
          "'%s' is a principal, but this takes a user's name. Write %s."
              .formatted(name, VisibleText.show(name.substring(PRINCIPAL_PREFIX.length()))));
    }
    return defectInPrincipal(name);
  }

  /** The same for the name after a principal's type, which may begin with any text. */
  public static Optional<String> defectInPrincipal(String name) {
    return name.isEmpty()
        ? Optional.of("The user name is empty.")
        : VisibleText.defect("user name", name);
  }
}
