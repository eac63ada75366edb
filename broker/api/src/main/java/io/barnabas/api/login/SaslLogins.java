package io.barnabas.api.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.login.Credentials.Token;
import io.barnabas.api.login.Credentials.UserPassword;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.ScramUser;
import io.barnabas.metadata.SecurityImage.StoredScramCredential;
import io.barnabas.net.Admission;
import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.PluginException;
import io.barnabas.net.PrincipalPlugin;
import io.barnabas.net.sasl.RefusedAuthenticationException;
import io.barnabas.net.sasl.SaslExchange;
import io.barnabas.net.sasl.SaslServers;
import io.barnabas.net.sasl.SaslUser;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.AuthenticationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates HTTP clients by running a SASL exchange in memory against the node's listeners, so
 * that the same code checks HTTP clients and Kafka clients. Thread-safe.
 *
 * @param listeners the SASL listeners by name, the preferred one first
 * @param service the name of the HTTP service in log lines about failed sign-ins
 */
public record SaslLogins(
    Clock clock,
    Supplier<ClusterImage> images,
    Admission admission,
    SequencedMap<String, SaslServers> listeners,
    String service,
    RareLog failures) {
  private static final Logger LOG = LoggerFactory.getLogger(SaslLogins.class);

  /** The listener's name under which the settings of HTTP listeners with TLS are given. */
  public static final String HTTPS = "HTTPS";

  /** A plug-in does not report revoked credentials, so it is asked again after this time. */
  private static final long PLUGIN_RECHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The session lifetime that a SASL exchange reports for a token that has just expired. */
  private static final long ONE_REQUEST_MS = 1;

  /**
   * The mechanisms that are tried for a password, in order. SCRAM comes first, because it never
   * sends the password.
   */
  private static final List<String> WITH_PASSWORD =
      List.of(SaslServers.SCRAM_SHA_512, SaslServers.SCRAM_SHA_256, SaslServers.PLAIN);

  /** Returns the kinds of credentials that the listeners accept: "password", "token" or both. */
  public List<String> methods() {
    return listeners.values().stream()
        .flatMap(servers -> servers.mechanisms().stream())
        .filter(mechanism -> !mechanism.equals(SaslServers.GSSAPI))
        .map(mechanism -> WITH_PASSWORD.contains(mechanism) ? "password" : "token")
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Tries the credentials on each listener and mechanism. Returns empty, and logs the reasons, if
   * none accepts them. Takes a few milliseconds of processor time.
   *
   * @throws SignInException if none accepts them, and a plug-in has failed
   */
  public Optional<Login> authenticate(Credentials credentials, InetAddress peer) {
    List<String> mechanisms =
        credentials instanceof Token ? List.of(SaslServers.OAUTHBEARER) : WITH_PASSWORD;
    Set<String> reasons = new LinkedHashSet<>();
    boolean isTemporary = false;
    for (String listener : listeners.keySet()) {
      List<String> enabled = new ArrayList<>(mechanisms);
      enabled.retainAll(servers(listener).mechanisms());
      for (String mechanism : enabled) {
        try {
          Optional<Login> login = logIn(credentials, listener, mechanism, peer);
          if (login.isPresent()) {
            return login;
          }
          reasons.add("its token has expired");
        } catch (RefusedAuthenticationException e) {
          reasons.add(e.reason());
          isTemporary |= e.isTemporary();
        } catch (SaslException e) {
          reasons.add("its user name or password cannot be used with " + mechanism);
        }
      }
    }
    logFailedSignIn(
        peer,
        reasons.isEmpty() ? "no listener takes such credentials" : String.join("; ", reasons));
    if (isTemporary) {
      throw SignInException.unchecked();
    }
    return Optional.empty();
  }

  /**
   * Runs one SASL exchange. Returns empty for a token that has just expired: a listener accepts it
   * for one request to allow for clock skew, but HTTP clients need more than one.
   */
  private Optional<Login> logIn(
      Credentials credentials, String listener, String mechanism, InetAddress peer)
      throws RefusedAuthenticationException, SaslException {
    // Read before the exchange, so that a concurrent password change invalidates this login.
    Optional<StoredScramCredential> stored = storedScramCredential(credentials, mechanism);
    SaslExchange exchange = servers(listener).beginExchange(mechanism).orElseThrow();
    switch (credentials) {
      case Token given -> {
        byte[] message = ("n,,\1auth=Bearer " + given.token().value() + "\1\1").getBytes(UTF_8);
        exchange.respond(message, message.length);
      }
      case UserPassword given -> {
        SaslClient client =
            new SaslUser(mechanism, given.user(), given.password()).createSaslClient();
        byte[] challenge = new byte[0];
        while (!exchange.isComplete()) {
          byte[] message = client.evaluateChallenge(challenge);
          challenge = exchange.respond(message, message.length);
        }
      }
    }
    if (credentials instanceof Token && exchange.sessionMs() == ONE_REQUEST_MS) {
      return Optional.empty();
    }
    long sessionNanos = TimeUnit.MILLISECONDS.toNanos(exchange.sessionMs());
    OptionalLong endNanos =
        sessionNanos == 0 ? OptionalLong.empty() : OptionalLong.of(clock.nanoTime() + sessionNanos);
    Optional<PrincipalPlugin> builder = admission.principalBuilder(listener);
    Optional<BuiltPrincipal> built =
        builder.isPresent()
            ? Optional.of(
                exchange.buildPrincipal(
                    builder.get(), httpClient(listener, peer), Optional.empty()))
            : Optional.empty();
    OptionalLong recheckNanos =
        built.isPresent() || servers(listener).hasPlugin(mechanism)
            ? OptionalLong.of(clock.nanoTime() + PLUGIN_RECHECK_NANOS)
            : OptionalLong.empty();
    String user = built.isPresent() ? built.get().plain().getName() : exchange.user();
    return Optional.of(
        new Login(user, credentials, listener, mechanism, stored, endNanos, built, recheckNanos));
  }

  private static Client httpClient(String listener, InetAddress peer) {
    InetSocketAddress remote = new InetSocketAddress(peer, 0);
    return new Client(-1, listener, remote, remote);
  }

  /**
   * Has the principal builder plug-in build the principal of an HTTP client with a certificate.
   * Returns empty if the node has no such plug-in.
   *
   * @throws SignInException if the plug-in refuses the client or fails
   */
  public Optional<BuiltPrincipal> buildPrincipal(SSLSession session, InetAddress peer) {
    try {
      return admission
          .principalBuilder(HTTPS)
          .map(plugin ->
              plugin.build(httpClient(HTTPS, peer), Optional.of(session), Optional.empty()));
    } catch (AuthenticationException e) {
      logFailedSignIn(peer, RefusedAuthenticationException.ofPrincipalBuilder(e).reason());
      throw SignInException.invalid("The client's certificate is refused.");
    } catch (PluginException e) {
      logFailedSignIn(peer, e.reason());
      throw SignInException.unchecked();
    }
  }

  /** Returns whether a login may stand for the same credentials in a later request. */
  public boolean mayBeReused(Login login) {
    return isCurrent(login)
        && login.recheckNanos().stream().allMatch(nanos -> nanos - clock.nanoTime() > 0);
  }

  /** Returns the same login, for which the plug-in is asked again only after a further interval. */
  public Login postponeRecheck(Login login) {
    return new Login(
        login.user(),
        login.credentials(),
        login.listener(),
        login.mechanism(),
        login.stored(),
        login.endNanos(),
        login.built(),
        OptionalLong.of(clock.nanoTime() + PLUGIN_RECHECK_NANOS));
  }

  /**
   * Returns whether a login is still valid: its stored SCRAM credential is unchanged and its
   * session has not expired.
   */
  public boolean isCurrent(Login login) {
    return login.stored().equals(storedScramCredential(login.credentials(), login.mechanism()))
        && login.endNanos().stream().allMatch(endNanos -> endNanos - clock.nanoTime() > 0);
  }

  private Optional<StoredScramCredential> storedScramCredential(
      Credentials credentials, String mechanism) {
    if (!(credentials instanceof UserPassword given)) {
      return Optional.empty();
    }
    ScramUser user = new ScramUser(given.user(), ScramMechanism.fromMechanismName(mechanism));
    return Optional.ofNullable(images.get().security().scramCredentials().get(user));
  }

  private SaslServers servers(String listener) {
    return Objects.requireNonNull(listeners.get(listener));
  }

  private void logFailedSignIn(InetAddress peer, String reason) {
    String host = peer.getHostAddress();
    String line = "A sign-in to %s from %s failed: %s".formatted(service, host, reason);
    if (failures.tryLog(host, line).isPresent()) {
      LOG.info(line);
    }
    admission.loginFailed(httpClient("HTTP", peer), reason);
  }
}
