package io.barnabas.net.sasl;

import com.sun.security.auth.module.Krb5LoginModule;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/**
 * A node's Kerberos principal at one listener, and the place of its keys.
 *
 * @param options the options of the JDK's Krb5LoginModule in the JAAS text
 * @param serviceName the first part of the nodes' principals, such as kafka
 * @param nameRules the rules that map a principal to a user's name
 * @param kinitCommand the program that renews the ticket in a ticket cache
 */
public record KerberosAccount(
    Map<String, String> options, String serviceName, List<String> nameRules, String kinitCommand)
    implements SaslAccount {
  /** The name of the JDK's login module for Kerberos in JAAS text. */
  public static final String LOGIN_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

  /** The principal with which a listener accepts tickets for every principal in its keytab. */
  public static final String ANY_PRINCIPAL = "*";

  public KerberosAccount {
    options = Map.copyOf(options);
    nameRules = List.copyOf(nameRules);
  }

  @Override
  public String mechanism() {
    return SaslServers.GSSAPI;
  }

  /** Returns the principal in the JAAS text. It may be absent if a ticket cache is used. */
  public Optional<String> principal() {
    return Optional.ofNullable(options.get("principal"));
  }

  public boolean usesKeytab() {
    return Boolean.parseBoolean(options.get("useKeyTab"));
  }

  public boolean usesTicketCache() {
    return !usesKeytab() && Boolean.parseBoolean(options.get("useTicketCache"));
  }

  @Override
  public Optional<String> userName() {
    return principal()
        .map(name -> name.contains("@") ? name : name + "@" + defaultRealm())
        .flatMap(this::userNameOf);
  }

  /** Maps a principal with its realm to a user's name. Returns empty if no rule matches. */
  Optional<String> userNameOf(String principal) {
    try {
      return Optional.of(
          KerberosShortNamer.fromUnparsedRules(defaultRealm(), nameRules)
              .shortName(KerberosName.parse(principal)));
    } catch (IOException | IllegalArgumentException _) {
      // No rule matches, or the principal has more than two parts. Callers name the principal.
      return Optional.empty();
    }
  }

  /** Returns default_realm of the Kerberos configuration, or an empty string as Kafka does. */
  private static String defaultRealm() {
    try {
      return new KerberosPrincipal("any").getRealm();
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  @Override
  public KerberosIdentity createIdentity(World world, String purpose) {
    return new KerberosIdentity(world, this, purpose);
  }

  /**
   * Reads the keytab, if the account has one, and throws unless it has a key for the principal.
   * Contacts no KDC.
   *
   * @throws LoginException with part of a sentence for the operator
   */
  public void checkKeytab() throws LoginException {
    if (!usesKeytab()) {
      return;
    }
    Subject subject;
    try {
      subject = logInToAccept();
    } catch (LoginException e) {
      throw (LoginException) new LoginException(KerberosFailure.explain(e)).initCause(e);
    }
    String file = options.getOrDefault("keyTab", "at the default location");
    for (KeyTab keytab : subject.getPrivateCredentials(KeyTab.class)) {
      if (!keytab.exists()) {
        throw new LoginException(
            "the keytab %s does not exist, or this user may not read it".formatted(file));
      }
      for (KerberosPrincipal principal : subject.getPrincipals(KerberosPrincipal.class)) {
        if (keytab.getKeys(principal).length == 0) {
          throw new LoginException(
              "the keytab %s has no key for %s that this user can read; list its keys with klist -k"
                  .formatted(file, principal));
        }
      }
    }
  }

  /**
   * Returns a subject that can verify clients' tickets with the keytab. That needs no KDC, and the
   * JDK reads the keytab again whenever the file has changed.
   */
  Subject logInToAccept() throws LoginException {
    return logIn(false);
  }

  /** Returns a new subject with a ticket from the KDC or the ticket cache. May wait for minutes. */
  Subject logInForTicket() throws LoginException {
    return logIn(true);
  }

  private Subject logIn(boolean needsTicket) throws LoginException {
    Map<String, String> own = new HashMap<>(options);
    own.put("doNotPrompt", "true");
    own.put("isInitiator", Boolean.toString(needsTicket));
    own.put("storeKey", Boolean.toString(!needsTicket));
    if (usesKeytab()) {
      // The JDK would prefer a ticket cache, whose ticket the keytab could not renew in time.
      own.keySet().removeAll(Set.of("useTicketCache", "ticketCache", "renewTGT"));
    }
    if (!needsTicket) {
      // This login runs for each client before it has authenticated. So it must neither reload the
      // configuration of the whole JVM nor print anything.
      own.keySet().removeAll(Set.of("refreshKrb5Config", "debug"));
    }
    Subject subject = new Subject();
    Krb5LoginModule module = new Krb5LoginModule();
    module.initialize(subject, null, new HashMap<>(), own);
    module.login();
    module.commit();
    return subject;
  }
}
