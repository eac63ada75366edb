package io.barnabas.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.net.sasl.SaslUser;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Accepts the password in this node's own JAAS text without asking the listener's plug-in, so that
 * nodes can connect to each other while it fails. Thread-safe.
 */
final class NodesUserHandler implements CallbackHandler {
  private final SaslUser user;
  private final CallbackHandler others;
  private final Optional<ScramCredential> scram;

  NodesUserHandler(SaslUser user, CallbackHandler others) {
    this.user = user;
    this.others = others;
    scram =
        Optional.ofNullable(ScramMechanism.forMechanismName(user.mechanism()))
            .map(this::credential);
  }

  private ScramCredential credential(ScramMechanism mechanism) {
    try {
      return new ScramFormatter(mechanism)
          .generateCredential(user.password().value(), mechanism.minIterations());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Each JDK has the digests of SCRAM", e);
    }
  }

  @Override
  public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
    if (callbacks.length == 2
        && callbacks[0] instanceof NameCallback name
        && user.name().equals(name.getDefaultName())) {
      if (callbacks[1] instanceof PlainAuthenticateCallback plain
          && isOwnPassword(plain.password())) {
        plain.authenticated(true);
        return;
      }
      if (callbacks[1] instanceof ScramCredentialCallback asked && scram.isPresent()) {
        asked.scramCredential(scram.get());
        return;
      }
    }
    others.handle(callbacks);
  }

  /** Compares in a time that does not depend on where the passwords differ. */
  private boolean isOwnPassword(char[] given) {
    return MessageDigest.isEqual(
        new String(given).getBytes(UTF_8), user.password().value().getBytes(UTF_8));
  }
}
