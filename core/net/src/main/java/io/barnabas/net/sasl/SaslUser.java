package io.barnabas.net.sasl;

import io.barnabas.world.World;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * The user as which this node authenticates at other nodes.
 *
 * @param mechanism PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512
 */
public record SaslUser(String mechanism, String name, Password password)
    implements SaslAccount, SaslIdentity {
  @Override
  public Optional<String> userName() {
    return Optional.of(name);
  }

  @Override
  public SaslIdentity createIdentity(World world, String purpose) {
    return this;
  }

  @Override
  public Started startAuthentication(String host, long timeoutNanos) throws SaslException {
    return new Started(createSaslClient());
  }

  /** Creates the SASL client for one authentication of this user at another node. */
  public SaslClient createSaslClient() throws SaslException {
    return createSaslClient(mechanism, this::handle);
  }

  /** Creates a client for PLAIN or SCRAM, which asks the handler for the name and the password. */
  static SaslClient createSaslClient(String mechanism, CallbackHandler handler)
      throws SaslException {
    try {
      SaslClient client =
          mechanism.equals(SaslServers.PLAIN)
              ? Sasl.createSaslClient(
                  new String[] {mechanism}, null, "kafka", null, Map.of(), handler)
              : new ScramSaslClient(ScramMechanism.forMechanismName(mechanism), handler);
      if (client == null) {
        throw new SaslException("This JDK cannot authenticate with " + mechanism);
      }
      return client;
    } catch (NoSuchAlgorithmException e) {
      throw new SaslException("This JDK cannot authenticate with " + mechanism, e);
    }
  }

  private void handle(Callback... callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      switch (callback) {
        case NameCallback asked -> asked.setName(name);
        case PasswordCallback asked -> asked.setPassword(password.value().toCharArray());
        case ScramExtensionsCallback asked -> asked.extensions(Map.of());
        default -> throw new UnsupportedCallbackException(callback);
      }
    }
  }
}
