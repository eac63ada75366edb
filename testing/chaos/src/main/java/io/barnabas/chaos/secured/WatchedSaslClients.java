package io.barnabas.chaos.secured;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.Map;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.jspecify.annotations.Nullable;

/**
 * Makes Kafka's own SCRAM clients for this JVM, and notes which authentications overlap a change of
 * the password. A callback handler cannot tell those of one client apart.
 */
public final class WatchedSaslClients implements SaslClientFactory {

  /** Puts this factory before Kafka's. Safe to repeat. */
  static void install() {
    Security.insertProviderAt(new Offer(), 1);
  }

  @Override
  public @Nullable SaslClient createSaslClient(
      String[] mechanisms,
      @Nullable String authorizationId,
      String protocol,
      String host,
      @Nullable Map<String, ?> settings,
      CallbackHandler handler)
      throws SaslException {
    if (settings == null || !settings.containsKey(ClientAuthentications.SETTING)) {
      return null;
    }
    try {
      return new Login(ClientAuthentications.in(settings), handler);
    } catch (NoSuchAlgorithmException e) {
      throw new SaslException("This JDK has no " + SecuredSetup.MECHANISM, e);
    }
  }

  @Override
  public String[] getMechanismNames(Map<String, ?> settings) {
    return new String[] {SecuredSetup.MECHANISM};
  }

  private static final class Offer extends Provider {
    Offer() {
      super("chaos", "1", "Watched logins with SCRAM");
      put("SaslClientFactory." + SecuredSetup.MECHANISM, WatchedSaslClients.class.getName());
    }
  }

  /**
   * The node looks up its password after the client's first message. The client takes its own for
   * the second. So only a change between these two messages can make the passwords differ.
   */
  private static final class Login extends ScramSaslClient {
    private final ClientAuthentications logins;
    private Password.@Nullable Mark begun;
    private boolean overlapsChange;

    Login(ClientAuthentications logins, CallbackHandler handler) throws NoSuchAlgorithmException {
      super(ScramMechanism.forMechanismName(SecuredSetup.MECHANISM), handler);
      this.logins = logins;
    }

    @Override
    public byte[] evaluateChallenge(byte[] challenge) throws SaslException {
      byte[] message = super.evaluateChallenge(challenge);
      if (begun == null) {
        begun = logins.password().mark();
      } else {
        overlapsChange = logins.password().wasChangingSince(begun);
      }
      return message;
    }

    @Override
    public void dispose() {
      logins.loginEnded(overlapsChange && !isComplete());
      super.dispose();
    }
  }
}
