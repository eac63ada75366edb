package io.barnabas.api.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;

/**
 * The user name and password, or the bearer token, with which an HTTP client signs in. {@code
 * toString} hides the secrets.
 */
public sealed interface Credentials {
  /** A user name and a password, for the SASL mechanisms SCRAM and PLAIN. */
  record UserPassword(String user, Password password) implements Credentials {
    public UserPassword {
      if (user.isEmpty() || password.value().isEmpty()) {
        throw SignInException.invalid("Give a user name and a password.");
      }
    }
  }

  /** A bearer token, for the SASL mechanism OAUTHBEARER. */
  record Token(Password token) implements Credentials {
    private static final Pattern FORM = Pattern.compile("[A-Za-z0-9._~+/=-]+");

    public Token {
      if (!FORM.matcher(token.value()).matches()) {
        throw SignInException.invalid("This is not a bearer token.");
      }
    }
  }

  /** Reads an Authorization header. */
  static Credentials ofHeader(String header) {
    String[] parts = header.split(" +", 2);
    String scheme = parts.length == 2 ? parts[0].toLowerCase(Locale.ROOT) : "";
    if (scheme.equals("bearer")) {
      return new Token(new Password(parts[1]));
    }
    String[] pair = (scheme.equals("basic") ? decoded(parts[1]) : "").split(":", 2);
    if (pair.length != 2) {
      throw SignInException.invalid(
          "The Authorization header must be Basic or Bearer credentials.");
    }
    return new UserPassword(pair[0], new Password(pair[1]));
  }

  /** Decodes Base64 text. Returns an empty string if the text is not Base64. */
  private static String decoded(String text) {
    try {
      return new String(Base64.getDecoder().decode(text), UTF_8);
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
