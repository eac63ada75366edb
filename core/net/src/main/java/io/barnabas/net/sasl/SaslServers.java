package io.barnabas.net.sasl;

import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;

/**
 * Creates the SASL exchanges for the clients of one listener, with the mechanisms that are enabled
 * there. Thread-safe.
 */
public final class SaslServers {
  /** The SASL mechanism in which the client sends its name and password as plain text. */
  public static final String PLAIN = "PLAIN";

  /**
   * The SASL mechanism in which the client proves with SHA-256 that it has the password, without
   * sending it.
   */
  public static final String SCRAM_SHA_256 = "SCRAM-SHA-256";

  /**
   * The SASL mechanism in which the client proves with SHA-512 that it has the password, without
   * sending it.
   */
  public static final String SCRAM_SHA_512 = "SCRAM-SHA-512";

  /** The SASL mechanism in which the client presents an OAuth token that an issuer has signed. */
  public static final String OAUTHBEARER = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

  /** The SASL mechanism in which the client presents a Kerberos ticket. */
  public static final String GSSAPI = "GSSAPI";

  private final SaslSettings settings;
  private final ScramCredentials credentials;
  private final Function<TokenSettings.Keys, TokenKeys> keys;
  private final Optional<HandlerPlugins> plugins;

  /**
   * Creates an instance that checks SCRAM users against the credentials, OAuth tokens with the
   * keys, and PLAIN users against the settings.
   *
   * @param keys supplies the keys of an issuer; called for each authentication with an OAuth token
   */
  public SaslServers(
      SaslSettings settings,
      ScramCredentials credentials,
      Function<TokenSettings.Keys, TokenKeys> keys) {
    this(settings, credentials, keys, Optional.empty());
  }

  private SaslServers(
      SaslSettings settings,
      ScramCredentials credentials,
      Function<TokenSettings.Keys, TokenKeys> keys,
      Optional<HandlerPlugins> plugins) {
    this.plugins = plugins;
    this.settings = settings;
    this.credentials = credentials;
    this.keys = keys;
  }

  /** Creates an instance for a listener that does not offer OAUTHBEARER. */
  public SaslServers(SaslSettings settings, ScramCredentials credentials) {
    this(
        settings,
        credentials,
        _ -> {
          throw new IllegalStateException("This listener takes no tokens");
        });
  }

  /** Returns a copy that verifies OAuth tokens with these keys. */
  public SaslServers withKeys(Function<TokenSettings.Keys, TokenKeys> issuers) {
    return new SaslServers(settings, credentials, issuers, plugins);
  }

  /** Returns a copy in which plug-ins check the credentials of some mechanisms. */
  public SaslServers withPlugins(HandlerPlugins handlers) {
    return new SaslServers(settings, credentials, keys, Optional.of(handlers));
  }

  /**
   * Returns whether a plug-in checks the mechanism's credentials, which may then change at any
   * time.
   */
  public boolean hasPlugin(String mechanism) {
    return plugins.isPresent() && plugins.get().byMechanism().containsKey(mechanism);
  }

  public List<String> mechanisms() {
    return settings.mechanisms().stream().map(SaslSettings.Mechanism::name).toList();
  }

  /**
   * Returns the maximum size in bytes of a request from a client that has not authenticated yet.
   */
  public int maxTokenBytes() {
    return settings.maxTokenBytes();
  }

  /**
   * Returns whether this node can verify credentials of the mechanism now. It cannot for SCRAM
   * while it is starting and has not loaded the users.
   */
  public boolean canVerifyCredentials(String mechanism) {
    return credentials.areLoaded()
        || hasPlugin(mechanism)
        || !(mechanism.equals(SCRAM_SHA_256) || mechanism.equals(SCRAM_SHA_512));
  }

  /** Whether a user that has authenticated with SCRAM has no SCRAM credential left. */
  public boolean isScramUserDeleted(String mechanism, String user) {
    return (mechanism.equals(SCRAM_SHA_256) || mechanism.equals(SCRAM_SHA_512))
        && !hasPlugin(mechanism)
        && credentials.find(mechanism, user).isEmpty()
        && credentials
            .find(mechanism.equals(SCRAM_SHA_256) ? SCRAM_SHA_512 : SCRAM_SHA_256, user)
            .isEmpty();
  }

  /** Begins an authentication; empty if the mechanism is not enabled. */
  public Optional<SaslExchange> beginExchange(String mechanism) {
    return settings.mechanisms().stream()
        .filter(each -> each.name().equals(mechanism))
        .findFirst()
        .map(this::beginExchange);
  }

  private SaslExchange beginExchange(SaslSettings.Mechanism mechanism) {
    if (mechanism.kerberos().isPresent()) {
      return KerberosCheck.beginExchange(mechanism.kerberos().get(), mechanism.maxSessionMs());
    }
    if (hasPlugin(mechanism.name())) {
      HandlerPlugins all = plugins.orElseThrow();
      CallbackHandler plugin = Objects.requireNonNull(all.byMechanism().get(mechanism.name()));
      var check = new PluginCheck(all.clock(), plugin, new UserCheck(mechanism, credentials));
      return new SaslExchange(server(mechanism.name(), check), check, mechanism.maxSessionMs());
    }
    AuthenticationCheck check =
        mechanism
            .tokens()
            .<AuthenticationCheck>map(
                tokens -> new TokenCheck(tokens.claims(), keys.apply(tokens.keys())))
            .orElseGet(() -> new UserCheck(mechanism, credentials));
    return new SaslExchange(server(mechanism.name(), check), check, mechanism.maxSessionMs());
  }

  private static SaslServer server(String mechanism, AuthenticationCheck check) {
    try {
      return switch (mechanism) {
        case PLAIN -> new PlainSaslServer(check);
        case OAUTHBEARER -> new OAuthBearerSaslServer(check);
        default -> new ScramSaslServer(ScramMechanism.forMechanismName(mechanism), Map.of(), check);
      };
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Each JDK has the digests of SCRAM", e);
    }
  }
}
