package io.barnabas.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/** The requests of an authentication, on a raw connection. */
public final class RawSasl {
  public static final short HANDSHAKE_VERSION = 1;
  public static final short AUTHENTICATE_VERSION = 2;

  /** A connection that sends a request and reads its response, as {@link RawClient#call} does. */
  public interface Calls {
    <T extends ApiMessage> T call(ApiKeys api, int version, ApiMessage request, Class<T> type)
        throws IOException;
  }

  private RawSasl() {}

  /** Authenticates with PLAIN. */
  public static void plain(RawClient client, String user) throws IOException {
    handshake(client, ClientAccess.PLAIN);
    var _ = taken(client, bytes("\0" + user + "\0" + ClientAccess.passwordOf(user)));
  }

  /**
   * Authenticates with SCRAM-SHA-512, as Kafka's Java client does.
   *
   * @return whether the node accepts the password
   * @throws IOException if the node neither accepts nor refuses it
   */
  public static boolean acceptsScram(Calls client, String user, String password)
      throws IOException {
    SaslClient scram;
    try {
      scram =
          new ScramSaslClient(ScramMechanism.SCRAM_SHA_512, asked -> tell(asked, user, password));
    } catch (GeneralSecurityException e) {
      throw new IOException("this JVM has no SCRAM", e);
    }
    name(client, ClientAccess.SCRAM, HANDSHAKE_VERSION);
    byte[] token = scram.evaluateChallenge(new byte[0]);
    while (!scram.isComplete()) {
      SaslAuthenticateResponseData response = send(client, token);
      if (response.errorCode() == Errors.SASL_AUTHENTICATION_FAILED.code()) {
        return false;
      }
      token = scram.evaluateChallenge(tokenOf(response));
    }
    return true;
  }

  /** Authenticates with a client that has made its first token. The node must accept it. */
  public static void complete(RawClient client, SaslClient sasl, byte[] firstToken)
      throws IOException {
    handshake(client, sasl.getMechanismName());
    byte[] challenge = taken(client, firstToken);
    while (!sasl.isComplete()) {
      challenge = taken(client, sasl.evaluateChallenge(challenge));
    }
  }

  private static void tell(Callback[] asked, String user, String password) {
    for (Callback each : asked) {
      if (each instanceof NameCallback name) {
        name.setName(user);
      } else if (each instanceof PasswordCallback secret) {
        secret.setPassword(password.toCharArray());
      }
    }
  }

  /** Begins a SCRAM authentication; returns the nonce that the client has to repeat. */
  public static String beginScram(RawClient client, String user) throws IOException {
    handshake(client, ClientAccess.SCRAM);
    byte[] response = taken(client, bytes("n,,n=" + user + ",r=nonce"));
    String text = new String(response, StandardCharsets.UTF_8);
    return text.substring("r=".length(), text.indexOf(','));
  }

  /** Names a mechanism, which the node must take. */
  public static void handshake(RawClient client, String mechanism) throws IOException {
    handshake(client, mechanism, HANDSHAKE_VERSION);
  }

  /** The same in any version. After version 0, tokens have no requests around them. */
  public static void handshake(RawClient client, String mechanism, int version) throws IOException {
    name(client::call, mechanism, version);
  }

  private static void name(Calls client, String mechanism, int version) throws IOException {
    SaslHandshakeRequestData request = new SaslHandshakeRequestData().setMechanism(mechanism);
    short error =
        client
            .call(ApiKeys.SASL_HANDSHAKE, version, request, SaslHandshakeResponseData.class)
            .errorCode();
    if (error != Errors.NONE.code()) {
      throw new IOException(mechanism + ": " + Errors.forCode(error));
    }
  }

  /** Sends a token that the node must refuse. */
  public static void refused(RawClient client, byte[] token) throws IOException {
    short error = send(client::call, token).errorCode();
    if (error != Errors.SASL_AUTHENTICATION_FAILED.code()) {
      throw new IOException("a wrong login got the response " + Errors.forCode(error));
    }
  }

  /** Sends a token that the node must accept, and returns that of its response. */
  static byte[] taken(RawClient client, byte[] token) throws IOException {
    return tokenOf(send(client::call, token));
  }

  private static byte[] tokenOf(SaslAuthenticateResponseData response) throws IOException {
    if (response.errorCode() != Errors.NONE.code()) {
      throw new IOException(Errors.forCode(response.errorCode()) + ": " + response.errorMessage());
    }
    return response.authBytes();
  }

  private static SaslAuthenticateResponseData send(Calls client, byte[] token) throws IOException {
    return client.call(
        ApiKeys.SASL_AUTHENTICATE,
        AUTHENTICATE_VERSION,
        new SaslAuthenticateRequestData().setAuthBytes(token),
        SaslAuthenticateResponseData.class);
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
