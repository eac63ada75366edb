package io.barnabas.security.credentials;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.reports.users.PasswordsQuery;
import io.barnabas.reports.users.PasswordsQuery.Credential;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/**
 * Both sides of a {@link PasswordsQuery}. The digest is a hash of SCRAM's stored key, so it serves
 * neither to log in nor to impersonate a broker. A node never sends one.
 */
public final class PasswordDigests {
  private PasswordDigests() {}

  /** Computes the digest that a client sends for a password. */
  public static String of(String password, String mechanism, Credential stored) {
    try {
      var scram =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism));
      byte[] salt = Base64.getDecoder().decode(stored.salt());
      return digestOf(
          scram.storedKey(
              scram.clientKey(scram.saltedPassword(password, salt, stored.iterations()))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has the algorithms of SCRAM", e);
    }
  }

  /** Responds to a query. */
  public static PasswordsQuery.Report compare(PasswordsQuery query, SecurityImage image) {
    ScramMechanism mechanism = ScramMechanism.fromMechanismName(query.mechanism());
    Map<String, Credential> credentials = new TreeMap<>();
    for (String user : query.users()) {
      var stored = image.scramCredentials().get(new ScramUser(user, mechanism));
      if (stored != null) {
        boolean isMatch =
            MessageDigest.isEqual(
                digestOf(stored.storedKey()).getBytes(UTF_8),
                query.digests().getOrDefault(user, "").getBytes(UTF_8));
        String salt = Base64.getEncoder().encodeToString(stored.salt());
        credentials.put(user, new Credential(salt, stored.iterations(), isMatch));
      }
    }
    return new PasswordsQuery.Report(credentials);
  }

  private static String digestOf(byte[] storedKey) {
    try {
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-256").digest(storedKey));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
