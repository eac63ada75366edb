package io.barnabas.bench;

import java.io.IOException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;

/** A user that logs in with SCRAM. */
record ScramUser(String name, String password) {
  static final String MECHANISM = "SCRAM-SHA-512";

  private static final short HANDSHAKE_VERSION = 1;
  private static final short AUTHENTICATE_VERSION = 2;

  /** The value of {@code sasl.jaas.config}. */
  String jaasConfig() {
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(ScramLoginModule.class.getName(), name, password);
  }

  /** Logs in on a new connection. */
  void logIn(RawConnection connection) throws IOException {
    var handshake = new SaslHandshakeRequestData().setMechanism(MECHANISM);
    var begun =
        new SaslHandshakeResponseData(
            connection.call(ApiKeys.SASL_HANDSHAKE, HANDSHAKE_VERSION, handshake),
            HANDSHAKE_VERSION);
    Errors.forCode(begun.errorCode()).maybeThrow();
    SaslClient client =
        new ScramSaslClientFactory()
            .createSaslClient(new String[] {MECHANISM}, null, "kafka", "", null, this::answer);
    byte[] token = client.evaluateChallenge(new byte[0]);
    while (!client.isComplete()) {
      var request = new SaslAuthenticateRequestData().setAuthBytes(token);
      var answer =
          new SaslAuthenticateResponseData(
              connection.call(ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, request),
              AUTHENTICATE_VERSION);
      Errors.forCode(answer.errorCode()).maybeThrow();
      token = client.evaluateChallenge(answer.authBytes());
    }
  }

  private void answer(Callback[] questions) throws UnsupportedCallbackException {
    for (Callback question : questions) {
      switch (question) {
        case NameCallback asked -> asked.setName(name);
        case PasswordCallback asked -> asked.setPassword(password.toCharArray());
        default -> throw new UnsupportedCallbackException(question);
      }
    }
  }
}
