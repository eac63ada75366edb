package io.barnabas.net.sasl;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * The mechanisms by which clients authenticate at one listener.
 *
 * @param mechanisms at least one; clients see them in this order
 * @param maxTokenBytes the longest request of an unauthenticated client
 */
public record SaslSettings(List<Mechanism> mechanisms, int maxTokenBytes) {
  public SaslSettings {
    mechanisms = List.copyOf(mechanisms);
  }

  /** Returns the listener's Kerberos account, or empty if it does not have GSSAPI. */
  public Optional<KerberosAccount> kerberos() {
    for (Mechanism each : mechanisms) {
      if (each.kerberos().isPresent()) {
        return each.kerberos();
      }
    }
    return Optional.empty();
  }

  /**
   * The settings of one SASL mechanism at one listener.
   *
   * @param name PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI
   * @param users the passwords by user name, for PLAIN; the credentials for SCRAM are in the
   *     cluster metadata
   * @param tokens how tokens are checked, for OAUTHBEARER
   * @param kerberos the keytab and the rules for principals, for GSSAPI
   * @param maxSessionMs a client must authenticate again after this time; 0 means never
   */
  public record Mechanism(
      String name,
      Map<String, Password> users,
      Optional<TokenSettings> tokens,
      Optional<KerberosAccount> kerberos,
      long maxSessionMs) {
    public Mechanism {
      users = Map.copyOf(users);
    }

    /** Creates the settings of a mechanism other than GSSAPI. */
    public Mechanism(
        String name,
        Map<String, Password> users,
        Optional<TokenSettings> tokens,
        long maxSessionMs) {
      this(name, users, tokens, Optional.empty(), maxSessionMs);
    }
  }
}
