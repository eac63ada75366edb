package io.barnabas.security.credentials;

import io.barnabas.api.StartupException;
import io.barnabas.net.sasl.KerberosAccount;
import io.barnabas.net.sasl.KerberosIdentity;
import io.barnabas.net.sasl.SaslIdentity;
import io.barnabas.security.settings.SecuritySettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.security.auth.login.LoginException;

/** Starts and stops a node's logins to Kerberos, of which most nodes have none. Thread-safe. */
public final class KerberosLogins implements AutoCloseable {
  /** The longest that a start waits for the KDC. The logins then continue in the background. */
  private static final long FIRST_LOGIN_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final String ADVICE = "See docs/operating/kerberos.md.";

  private final World world;
  private final List<KerberosIdentity> ofNode = new ArrayList<>();
  private final Optional<KerberosIdentity> ofMirrors;
  private volatile Supplier<NodeSettings> settings;

  /**
   * Logs in nowhere yet.
   *
   * @param identities the node's credentials at other nodes, of any mechanism
   */
  public KerberosLogins(World world, NodeSettings atStart, List<SaslIdentity> identities) {
    this.world = world;
    settings = () -> atStart;
    for (SaslIdentity each : identities) {
      if (each instanceof KerberosIdentity kerberos) {
        ofNode.add(kerberos);
      }
    }
    Optional<KerberosAccount> mirrors = SecuritySettings.of(atStart).mirrorKerberosAccount();
    ofMirrors =
        mirrors.isEmpty()
            ? Optional.empty()
            : Optional.of(mirrors.get().createIdentity(world, "mirrors"));
  }

  /** Throws unless the keytab of each account has a key for its principal. Contacts no KDC. */
  public static void checkKeytabs(List<KerberosAccount> accounts) throws StartupException {
    for (KerberosAccount account : accounts) {
      try {
        account.checkKeytab();
      } catch (LoginException e) {
        throw new StartupException(
            "Kerberos cannot be used: %s. %s".formatted(e.getMessage(), ADVICE), e);
      }
    }
  }

  /**
   * Starts the logins, and waits briefly for those that the node needs to join its cluster.
   *
   * @throws StartupException if the KDC rejects such a login
   */
  public void start() throws StartupException {
    if (ofMirrors.isPresent()) {
      start(ofMirrors.get());
    }
    for (KerberosIdentity each : ofNode) {
      start(each);
    }
    long deadlineNanos = world.clock().nanoTime() + FIRST_LOGIN_NANOS;
    for (KerberosIdentity each : ofNode) {
      Optional<String> rejection =
          each.awaitFirstRejection(deadlineNanos - world.clock().nanoTime());
      if (rejection.isPresent()) {
        throw new StartupException(
            "The node cannot log in to Kerberos as %s: %s. %s"
                .formatted(each.name(), rejection.get(), ADVICE));
      }
    }
  }

  private void start(KerberosIdentity identity) {
    identity.start(() -> SecuritySettings.of(settings.get()).ticketRenewal());
  }

  /** Takes the times of later renewals from the supplied current settings. */
  public void follow(Supplier<NodeSettings> current) {
    settings = current;
  }

  /** The credentials of mirror.kerberos.jaas.config, if the node has that setting. */
  public Optional<KerberosIdentity> ofMirrors() {
    return ofMirrors;
  }

  @Override
  public void close() {
    for (KerberosIdentity each : ofNode) {
      each.close();
    }
    if (ofMirrors.isPresent()) {
      ofMirrors.get().close();
    }
  }
}
