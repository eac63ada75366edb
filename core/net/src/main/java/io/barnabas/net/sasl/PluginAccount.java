package io.barnabas.net.sasl;

import io.barnabas.net.PluginException;
import io.barnabas.world.World;
import java.util.Optional;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClient;

/** A node's account at a listener of other nodes, whose credentials come from a login plug-in. */
public record PluginAccount(String mechanism) implements SaslAccount {
  @Override
  public Optional<String> userName() {
    return Optional.empty();
  }

  @Override
  public Identity createIdentity(World world, String listener) {
    return new Identity(mechanism, listener);
  }

  /** The account's credentials, which are usable once the plug-in has logged in. Thread-safe. */
  public static final class Identity implements SaslIdentity {
    private final String mechanism;
    private final String listener;
    private volatile Optional<AuthenticateCallbackHandler> credentials = Optional.empty();

    private Identity(String mechanism, String listener) {
      this.mechanism = mechanism;
      this.listener = listener;
    }

    public String listener() {
      return listener;
    }

    /**
     * Begins to take the credentials from a handler, which throws a {@link PluginException} if it
     * fails.
     */
    public void use(AuthenticateCallbackHandler loggedIn) {
      credentials = Optional.of(loggedIn);
    }

    @Override
    public String mechanism() {
      return mechanism;
    }

    @Override
    public String name() {
      return "the user of its login plug-in";
    }

    @Override
    public Started startAuthentication(String host, long timeoutNanos) throws SaslException {
      AuthenticateCallbackHandler handler =
          credentials.orElseThrow(() -> new SaslException("the plug-in has not logged in yet"));
      try {
        return new Started(
            mechanism.equals(SaslServers.OAUTHBEARER)
                ? new OAuthBearerSaslClient(handler)
                : SaslUser.createSaslClient(mechanism, handler));
      } catch (PluginException e) {
        throw new SaslException(e.reason(), e);
      }
    }
  }
}
